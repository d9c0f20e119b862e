using System.Globalization;
using System.Text.RegularExpressions;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Experiments.Tiered;

/// <summary>A node's start and memory by the number of remote segments.</summary>
/// <remarks>The segments are only recorded, by the request that a leader sends: a start reads no object.</remarks>
internal static partial class RemoteSegments
{
    private const int SegmentsPerRequest = 1000;
    private const int RecordsPerSegment = 1_000_000;
    private const string Tenth = "a tenth", All = "all";

    public static Scenario Scenario { get; } = new("segments", "a start with up to a million remote segments", RunAsync)
    {
        Figures = [Seconds, ResidentMegabytes],
        Goals = [new(Seconds, 10) { Of = All, Times = Tenth }, new(ResidentMegabytes, 10) { Of = All, Times = Tenth }],
    };

    private static async Task RunAsync(Trial trial)
    {
        var most = (int)trial.Plan.Extent.Scaled(1_000_000);
        foreach (var (name, count) in new[] { ("one", 0), (Tenth, most / 10), (All, most) })
        {
            await using var stand = await TieredStand.StartAsync(trial, 1, usesProxy: false);
            var topic = await TieredTopic.OfHistoryAsync(stand, sizeInBytes: 1);
            var end = await RecordAsync(stand, topic, count);
            await trial.InTurnsAsync([new(name, _ => RestartAsync())]);

            async Task<Sample> RestartAsync()
            {
                await stand.StopAsync();
                var time = await stand.StartAgainAsync(1);
                await topic.UntilUploadedAsync(end);
                return new() { [Seconds] = time.TotalSeconds, [ResidentMegabytes] = stand.Use.ResidentBytes / 1e6 };
            }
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
                throw new BenchException($"the controller refuses to record segments: {error}");
            }
        }

        return end;
    }

    [GeneratedRegex(@"broker epoch (\d+)")]
    private static partial Regex BrokerEpoch();
}
