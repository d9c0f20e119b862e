using System.Diagnostics;
using FastLog.Client;
using FastLog.LoadGen.Suite;
using FastLog.Protocol;

namespace FastLog.LoadGen.Tiered;

/// <summary>A partition whose closed segments are uploaded goes from broker to broker.</summary>
internal static class MoveRow
{
    private const int NodesCount = 3;
    private const double SecondsMax = 10;

    public static async Task RunAsync(TieredOptions options, CancellationToken cancellation)
    {
        await using var stand = await TieredStand.StartAsync(options, NodesCount, usesProxy: false, cancellation);
        var sizeInBytes = options.BytesOf(options.MoveGigabytes);
        var topic = await TieredTopic.CreateAsync(stand, sizeInBytes);
        await topic.WriteLargeAsync(sizeInBytes);
        var recordBytes = (double)topic.SizeInBytes / topic.RecordsCount;
        await topic.UntilUploadedAsync(topic.RecordsCount - (long)(topic.SegmentBytes / recordBytes) - 1);
        var localBytes = (topic.RecordsCount - await topic.UploadedEndAsync()) * recordBytes;

        var seconds = new Figure();
        for (var run = 1; run <= options.RunsCount; run++)
        {
            var watch = Stopwatch.StartNew();
            await MoveAsync(stand, topic, (run % NodesCount) + 1);
            seconds.Add(watch.Elapsed.TotalSeconds);
        }

        Figure.Print(
            $"moving a partition of {topic.SizeInBytes / 1e9:F1} GB, {localBytes / 1e9:F2} GB of it not uploaded",
            seconds.Text("s"),
            Figure.Goal($"under {SecondsMax} s", seconds.Median < SecondsMax));
    }

    private static async Task MoveAsync(TieredStand stand, TieredTopic topic, int node)
    {
        var outcomes = await stand.Admin.AlterPartitionReassignmentsAsync(
            new Dictionary<TopicAndPartition, IReadOnlyList<int>?> { [new(topic.Name, 0)] = [node] },
            stand.Cancellation);
        if (outcomes[0].ErrorCode != ErrorCode.None)
        {
            throw new SuiteException($"the move was refused: {outcomes[0].Message}");
        }

        await stand.UntilAsync(
            $"the partition is on node {node} alone",
            async () => (await stand.Admin.DescribeTopicAsync(topic.Name, stand.Cancellation)).Partitions[0]
                is { Replicas.Count: 1 } partition && partition.LeaderId == node,
            pauseMs: 20);
    }
}
