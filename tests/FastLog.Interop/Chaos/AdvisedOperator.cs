using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using FastLog.Interop.Cluster;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Chaos;

/// <summary>An operator who has brought all nodes back, has no backup, and runs only the commands that
/// <c>cluster health</c> advises.</summary>
internal sealed partial class AdvisedOperator(
    ServerCluster cluster, IReadOnlyList<DrawnTopic> topics, Action<string> tell)
{
    // A partition has no leader for a moment after each crash.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>Returns at the first report that is ok, and fails when none comes.</summary>
    public async Task UntilHealthyAsync()
    {
        var begunAt = Stopwatch.GetTimestamp();
        while (await FindComplaintsAsync() is { Count: > 0 } complaints)
        {
            var time = Stopwatch.GetElapsedTime(begunAt);
            Assert.True(time < ServerCluster.WaitTimeMax, $"Health is not ok:\n{string.Join('\n', complaints)}");
            foreach (var check in complaints.Where(_ => time > Patience))
            {
                await FollowAsync(check);
            }
        }
    }

    [GeneratedRegex(@"'fastlog (cluster elect --unclean --topic (\S+):(\d+) --execute)'")]
    private static partial Regex ElectAdvice();

    [GeneratedRegex("'fastlog (cluster skip-damage[^']* --execute)'")]
    private static partial Regex SkipAdvice();

    // How full or how busy this machine is, and how far its consumers are, says nothing of the cluster.
    private async Task<List<Check>> FindComplaintsAsync() => (await RunAsync<Report>("cluster health --wait 2")).Checks
        .FindAll(check => check.Status != "ok"
            && check.Name is not ("disk-space" or "disk-saturated" or "capacity" or "group"));

    private async Task FollowAsync(Check check)
    {
        if (ElectAdvice().Match(check.Advice) is { Success: true, Groups: var elect })
        {
            // Any other partition has to find its leader by itself.
            var partition = int.Parse(elect[3].Value, CultureInfo.InvariantCulture);
            if (PromiseOf(elect[2].Value) is { } promise && promise.MayWait(partition))
            {
                tell($"  health: {check.Reason}; the operator runs `{elect[1]}`");
                await RunAsync<JsonElement>(elect[1].Value);
                promise.OnAccepted(partition, 0, long.MaxValue);
            }
        }
        else if (SkipAdvice().Match(check.Advice) is { Success: true, Groups: var skip })
        {
            tell($"  health: {check.Reason}; the operator runs `{skip[1]}`");
            foreach (var range in (await RunAsync<Skipped>(skip[1].Value)).Ranges.Where(one => one.Error is null))
            {
                var promise = PromiseOf(range.Topic);
                Assert.True(
                    promise is not null && promise.MayLose(range.Partition),
                    $"Records were given up that had a second copy: {range}");
                promise.OnAccepted(range.Partition, range.FirstOffset, range.LastOffset);
            }
        }
    }

    private Promise? PromiseOf(string topic) => topics.FirstOrDefault(one => one.Name == topic)?.Promise;

    private async Task<T> RunAsync<T>(string command)
    {
        var result = await ExternalProgram.RunAsync(
            TestRunPaths.Server, [.. command.Split(' '), "--json", "--bootstrap-server", cluster.BootstrapServers]);
        Assert.True(result.Output.Length > 0, $"`{command}` failed: {result.Errors}");
        return JsonSerializer.Deserialize<T>(result.Text, JsonSerializerOptions.Web)!;
    }

    internal sealed record Report(List<Check> Checks);

    internal sealed record Check(string Name, string Status, string Reason, string Advice);

    internal sealed record Skipped(List<SkippedRange> Ranges);

    internal sealed record SkippedRange(string Topic, int Partition, long FirstOffset, long LastOffset, string? Error);
}
