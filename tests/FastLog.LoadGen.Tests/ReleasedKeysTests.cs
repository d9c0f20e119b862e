using System.Text.Json.Nodes;
using FastLog.Load.Results;
using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Reports;
using FastLog.LoadGen.Results;
using static FastLog.LoadGen.Results.KnownFigures;
using static FastLog.LoadGen.Tests.Samples;

namespace FastLog.LoadGen.Tests;

/// <summary><c>versus</c> and <c>ceilings</c> of results.json, with the keys and values that they had in 0.6.0.
/// </summary>
public sealed class ReleasedKeysTests
{
    [Fact]
    public void Versus_holds_a_load_against_kafka_the_disk_and_its_goals() => Assert.Equal(
        """
        [{"goal":{"scenario":"replay-1000p-1k","recordsCount":null,"speedMin":2,"cpuMax":null,"p99MsMax":100,
        "diskShareMin":null,"own":null,"kafkaRecorded":{"kind":"megabytesPerSecond","value":46},"undisturbed":null},
        "speedRatio":4,"cpuRatio":1,"diskShare":0.5,"saturated":"neither","outcome":"reached"}]
        """.ReplaceLineEndings(""),
        Json(Result("replay-1000p-1k", Row(Own, Run(1)), Row("Kafka", Run(4))))["versus"]!.ToJsonString());

    [Theory]
    [InlineData("steady-backlog", "speedMin", "1")]
    [InlineData("steady-backlog", "undisturbed", "steady")]
    [InlineData("tls-1n", "speedMin", null)]
    [InlineData("tls-1n", "undisturbed", null)]
    [InlineData("replay-64p-128k", "diskShareMin", "0.95")]
    [InlineData("produce-100b-fsync", "recordsCount", "5000000")]
    [InlineData("produce-100b-fsync", "cpuMax", "0.4")]
    public void Each_goal_has_its_key(string scenario, string key, string? value) => Assert.Equal(
        value, Json(Result(scenario, Row(Own, Run(1)), Row("kafka", Run(1))))["versus"]![0]!["goal"]![key]?.ToString());

    [Fact]
    public void At_a_fixed_rate_speed_is_latency_and_one_missed_goal_decides()
    {
        var own = Row(Own, Run(1).With(P99Ms, 8).With(DeviceShare, 0.9).With(CoresShare, 0.9));

        var versus = Json(Result("steady-backlog", own, Row("kafka", Run(1))))["versus"]![0]!;

        Assert.Equal(
            (0.5, "disk, cores", "notReached"),
            ((double)versus["speedRatio"]!, (string?)versus["saturated"], (string?)versus["outcome"]));
    }

    [Fact]
    public void Without_kafka_a_ratio_is_not_measured_and_an_own_goal_is()
    {
        var versus = Json(Result("replay-1p-1m", Row(Own, Run(1))), Result("usual", Row(Own, Run(1))))["versus"]!;

        Assert.Equal(["notMeasured", "notReached"], versus.AsArray().Select(one => (string?)one!["outcome"]));
        Assert.Null(versus[0]!["speedRatio"]);
        Assert.Equal("brokerCpuSecondsPerGigabyte", (string?)versus[1]!["goal"]!["own"]!["kind"]);
        Assert.Equal(1.2, (double)versus[1]!["goal"]!["own"]!["bound"]!);
    }

    [Fact]
    public void Ceilings_are_the_cases_that_ran_and_a_plain_suite_has_no_versus()
    {
        var json = Json(
            Result("produce-100b-fsync", Row(Own, Run(1))),
            Result("ceiling", Row(Ceiling.BatchesName, Driver.Own, 2), Row("one record a request")));

        Assert.Equal("[]", json["versus"]!.ToJsonString());
        Assert.Equal(
            """
            [{"load":"100 B in full batches","recordsPerSecond":500000,"megabytesPerSecond":50,
            "generatorCpuSecondsPerGigabyte":5}]
            """.ReplaceLineEndings(""),
            json["ceilings"]!.ToJsonString());
    }

    private static JsonNode Json(params ScenarioResult[] results) =>
        JsonNode.Parse(ReportJson.Write(Whole(results), isIndented: false))!;
}
