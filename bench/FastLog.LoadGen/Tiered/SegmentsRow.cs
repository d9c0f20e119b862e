using System.Globalization;
using System.Text.RegularExpressions;
using FastLog.LoadGen.Suite;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.LoadGen.Tiered;

/// <summary>A node's start and memory by the number of remote segments.</summary>
/// <remarks>The segments are only recorded, by the request that a leader sends: a start reads no object.</remarks>
internal static partial class SegmentsRow
{
    private const int SegmentsPerRequest = 1000;
    private const int RecordsPerSegment = 1_000_000;

    public static async Task RunAsync(FiguresOptions options, CancellationToken cancellation)
    {
        List<(double Seconds, double Megabytes)> costs = [];
        foreach (var count in new[] { 0, (int)(100_000 * options.Scale), (int)(1_000_000 * options.Scale) })
        {
            await using var stand = await TieredStand.StartAsync(options, 1, usesProxy: false, cancellation);
            var topic = await TieredTopic.OfHistoryAsync(stand, sizeInBytes: 1);
            var end = await RecordAsync(stand, topic, count);
            var (seconds, megabytes) = (new Figure(), new Figure());
            for (var run = 0; run < options.RunsCount; run++)
            {
                await stand.StopAsync();
                seconds.Add((await stand.StartAgainAsync(1)).TotalSeconds);
                await topic.UntilUploadedAsync(end);
                megabytes.Add(stand.Use.ResidentBytes / 1e6);
            }

            costs.Add((seconds.Median, megabytes.Median));
            Figure.Print(
                $"start and resident memory with {Math.Max(1, count):N0} remote segment(s)",
                $"{seconds.Text("s")}, {megabytes.Text("MB", "F0")}",
                costs is [_, var tenth, var whole]
                    ? Figure.Goal(
                        "at most ten times the line above",
                        whole.Seconds <= 10 * tenth.Seconds && whole.Megabytes <= 10 * tenth.Megabytes)
                    : "");
        }
    }

    /// <summary>Returns where the last one ends.</summary>
    private static async Task<long> RecordAsync(TieredStand stand, TieredTopic topic, int count)
    {
        var folder = Directory.GetDirectories(stand.BucketDirectory, $"{topic.Name}-*").Single();
        var output = await File.ReadAllTextAsync(stand.OutputFileOf(1));
        var brokerEpoch = long.Parse(BrokerEpoch().Match(output).Groups[1].Value, CultureInfo.InvariantCulture);
        var end = await topic.UploadedEndAsync();
        await using var controller = await stand.ConnectAsync(stand.Controller);
        foreach (var some in Enumerable.Range(0, count).Chunk(SegmentsPerRequest))
        {
            var record = new RemoteLogRecord { TopicId = topic.Id, FolderId = Guid.Parse(folder[^32..]) };
            foreach (var _ in some)
            {
                record.Segments.Add(new()
                {
                    Id = Guid.NewGuid(),
                    FirstOffset = end,
                    EndOffset = end += RecordsPerSegment,
                    SizeInBytes = 1 << 30,
                    MaxTimestampMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(),
                });
            }

            using var change = new PooledBufferWriter();
            MetadataRecordSerde.Encode(record, 0, change);
            var request = new AssignReplicasToDirsRequest
            {
                BrokerId = 1,
                BrokerEpoch = brokerEpoch,
                RemoteChange = change.WrittenSpan.ToArray(),
                RemoteLeaderEpoch = 0,
            };
            var error = (await controller.RequestAsync(request, stand.Cancellation)).ErrorCode;
            if (error != ErrorCode.None)
            {
                throw new SuiteException($"the controller refuses to record segments: {error}");
            }
        }

        return end;
    }

    [GeneratedRegex(@"broker epoch (\d+)")]
    private static partial Regex BrokerEpoch();
}
