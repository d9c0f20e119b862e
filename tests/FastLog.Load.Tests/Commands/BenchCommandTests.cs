using System.CommandLine;
using FastLog.Client;
using FastLog.Load.Commands;
using FastLog.Load.Results;
using FastLog.Load.Tests.Groups;

namespace FastLog.Load.Tests.Commands;

/// <summary>Command lines as a user types them. An @ stands for a scratch folder.</summary>
[Trait("Speed", "Slow")]
public sealed class BenchCommandTests : IDisposable
{
    private readonly ScratchDirectory _scratch = new();
    private readonly StringWriter _said = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task A_topic_gets_the_clusters_replicas_unless_an_option_says_otherwise()
    {
        await using var broker = await LoadedBroker.StartAsync("default.replication.factor=2");
        var produce = $"produce --records 10 --partitions 2 -b {broker.Target(0).BootstrapServers}";

        // One broker cannot hold the default, which shows that the default was asked for.
        await FailAsync(produce, "replication factor");
        var result = await RunAsync($"{produce} --replication-factor 1 --acks 1 --topic-config flush.messages=9");

        var cluster = result.Conditions!.Cluster!;
        Assert.Equal(
            (1, 1, 2, false, "1"),
            (cluster.ReplicasCount, cluster.MinInSyncReplicas, cluster.PartitionsCount, cluster.IsSynced,
                result.Conditions.Producers!.Acks));
        Assert.Matches("(?s)It measures for 10 records.*replicas: 1.*only every 9 records", _said.ToString());
        await FailAsync($"{produce} --replication-factor 3", "has a replication factor of 1, not 3");
        await FailAsync($"{produce} --topic-config flush.messages=1", "has flush.messages=9, not 1");
    }

    [Fact]
    public async Task A_run_warns_of_the_default_sync_and_a_second_one_says_what_to_do_about_the_topic()
    {
        await using var broker = await LoadedBroker.StartAsync();
        var servers = broker.Target(0).BootstrapServers;
        var produce = $"produce --records 10 -b {servers}";

        await RunAsync($"{produce} --flush-messages 1");
        Assert.DoesNotContain("fair comparison", _said.ToString());
        await RunAsync(produce);
        Assert.Contains("Kafka by default does not.\nFor a fair comparison", _said.ToString());
        await FailAsync($"{produce} --partitions 2", "has 1 partition, not 2: name another with --topic");
        await FailAsync($"{produce} --partitions 2", "To measure the topic as it is, give --partitions 1");
        await FailAsync($"{produce} --flush-messages 5", "not 5: name another with --topic");
        await FailAsync($"{produce} --flush-messages 5", $"run 'fastlog topic delete load -b {servers}'");
    }

    [Fact]
    public async Task Consume_stops_at_the_end_of_the_topic()
    {
        await using var broker = await LoadedBroker.StartAsync();
        var at = $"--topic loaded -b {broker.Target(0).BootstrapServers}";
        await Loads.LoadTopic.EnsureAsync(broker.Target(3), default);
        await FailAsync($"consume {at}", "has no records");
        Assert.Equal(0, (await RunAsync($"consume --duration-seconds 0.1 {at}")).RecordsCount);
        await RunAsync($"produce --records 200 --partitions 3 {at}");

        Assert.Equal(400, (await RunAsync($"consume --groups 2 --warmup-records 999 {at}")).RecordsCount);
    }

    [Fact]
    public async Task A_workload_announces_a_warm_up_that_is_no_longer_than_its_measurement()
    {
        await using var broker = await LoadedBroker.StartAsync();
        File.WriteAllText(PathOf("w.yaml"), """
            { topics: 1, partitionsPerTopic: 1, messageSize: 100, subscriptionsPerTopic: 1, producersPerTopic: 1,
              consumerPerSubscription: 1, producerRate: 100, testDurationMinutes: 5 }
            """);

        var result = await RunAsync($"workload @w.yaml --duration-seconds 0.1 -b {broker.Target(0).BootstrapServers}");

        Assert.Contains("It warms up for 0.1 s. It measures for 0.1 s.", _said.ToString());
        Assert.InRange(result.WarmupRecordsCount, 0, 10);
    }

    [Fact]
    public async Task A_search_for_an_impossible_latency_fails_but_reports_and_deletes_its_topic()
    {
        await using var broker = await LoadedBroker.StartAsync();

        await FailAsync(
            "sustain --p99-ms 0.000001 --rate-max 400 --step-seconds 0.03 --warmup-seconds-max 0.1 --partitions 1 "
            + $"--producers 1 --linger-ms 0 --save @s.json --report @s.html -b {broker.Target(0).BootstrapServers}",
            "The topic is deleted afterwards.");

        await using var admin = new AdminClient(broker.Target(0).Client);
        Assert.Empty(await admin.ListTopicsAsync());
        Assert.Contains("s sustained no rate", File.ReadAllText(PathOf("s.html")));
        Assert.Equal(0, await InvokeAsync("report @s.json --report @again.html"));
        Assert.Equal(File.ReadAllText(PathOf("s.html")), File.ReadAllText(PathOf("again.html")));
    }

    [Theory]
    [InlineData("compare @good.json @none.json", "cannot read")]
    [InlineData("compare @good.json @", "it is a folder")]
    [InlineData("compare @good.json", "needs two results")]
    [InlineData("merge @good.json @bad.json", "bad.json is not a result")]
    [InlineData("report @good.json --report @good.json", "already uses that file")]
    [InlineData("merge @good.json @good.json --save @no/folder.json", "cannot write")]
    [InlineData("merge @good.json @good.json --save @no/folder.json", "; name another file with --save")]
    [InlineData("report @good.json --report @no/folder.html", "; name another file with --report")]
    public async Task A_file_that_cannot_be_used_is_named_with_the_cause(string line, string cause)
    {
        File.WriteAllText(PathOf("good.json"), ResultJson.Write(RunSamples.Run(), false));
        File.WriteAllText(PathOf("bad.json"), ResultJson.Write(RunSamples.Run() with { Timeline = null! }, false));

        await FailAsync(line, cause);
    }

    [Fact]
    public async Task A_file_that_is_no_result_is_not_quoted()
    {
        File.WriteAllText(PathOf("server.properties"), "node.id=1\nssl.key.password=opensesame\n");

        await FailAsync("report @server.properties --report @page.html", "see its line 1");

        Assert.DoesNotContain("opensesame", _said.ToString());
    }

    private string PathOf(string name) => Path.Combine(_scratch.Path, name);

    private async Task<LoadResult> RunAsync(string line)
    {
        Assert.True(await InvokeAsync($"{line} --save @result.json") == 0, _said.ToString());
        return ResultJson.ReadResult(File.ReadAllText(PathOf("result.json")));
    }

    private async Task FailAsync(string line, string cause)
    {
        Assert.Equal(1, await InvokeAsync(line));
        Assert.True(_said.ToString().Contains(cause), _said.ToString());
    }

    private Task<int> InvokeAsync(string line)
    {
        _said.GetStringBuilder().Clear();
        return LoadCommands.Bench().Parse([.. line.Split(' ').Select(word => word.Replace("@", $"{_scratch.Path}/"))])
            .InvokeAsync(new() { Output = _said, Error = _said, EnableDefaultExceptionHandler = false });
    }
}
