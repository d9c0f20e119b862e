using System.Diagnostics;
using System.Text;
using Confluent.Kafka;
using FastLog.Interop.Chaos;
using FastLog.Interop.Cluster;
using FastLog.Interop.Wire;
using FastLog.Records;

namespace FastLog.Interop.Failover;

/// <summary>
/// Any byte of a closed segment flips under a running node. Both clients then read across it and must get what was
/// written, and the node must get the right byte back. Nobody reads from a follower, so there a pass of the scrubber is
/// asked for.
/// </summary>
internal sealed class FlippedByte
{
    /// <summary>So that there are closed segments after a second.</summary>
    public const string SmallSegments = "log.segment.bytes=16384";

    private const int ClosedSegmentsMin = 3;

    // A broker trusts for 10 s what it has checked, since that is still in memory; a test's flip would be there too.
    private static readonly TimeSpan TrustTime = TimeSpan.FromSeconds(11);

    private readonly Stand _stand;
    private readonly int _partition;
    private readonly byte[] _written;
    private readonly List<WireRecord> _records = [];

    private FlippedByte(Stand stand, int partition, byte[] written)
    {
        _stand = stand;
        _partition = partition;
        _written = written;
        WireBatch.Decode(written, _records);
    }

    /// <summary>Flips a byte of the partition that the victim leads, or would lead.</summary>
    public static async Task<Attempt> TryAsync(Stand stand, Victims victims, TimeSpan readTimeMax)
    {
        var (victim, partition) = (victims.Leader, victims.Leader.Id - 1);
        string[] closed = [];
        await Stand.UntilAsync("segments are closed", () =>
        {
            closed = ReplicaFiles.Segments(victim, Stand.Topic, partition)[..^1];
            return Task.FromResult(closed.Length >= ClosedSegmentsMin);
        });

        await Task.Delay(TrustTime);
        var isLeader = (await Stand.ViewOfAsync(victim))[partition].Leader == victim.Id;
        var flip = new FlippedByte(stand, partition, Join(closed));
        var segment = closed[Random.Shared.Next(closed.Length)];
        var position = Random.Shared.NextInt64(new FileInfo(segment).Length);
        var place = $"byte {position} of {Path.GetRelativePath(victim.DataPath, segment)} on node {victim.Id}";
        stand.BeginWatch();
        FileDamage.Flip(segment, position);
        var flippedAt = Stopwatch.GetTimestamp();
        var reads = await Task.WhenAll(
            flip.AskEveryBrokerAsync(place, readTimeMax),
            Task.Factory.StartNew(() => flip.Consume(place, readTimeMax), TaskCreationOptions.LongRunning));
        if (!isLeader)
        {
            await Rot.ScrubAsync(stand.Cluster, Stand.Topic);
        }

        await Stand.UntilAsync($"{place} is repaired", () => Task.FromResult(flip.IsWholeOn(victim)));
        await stand.UntilInSyncAsync();
        var back = new Stall(Stopwatch.GetElapsedTime(flippedAt), IsOver: true);
        await stand.UntilSteadyAsync();
        return new Attempt(reads[0], reads[1], back, stand.Asking.Longest);
    }

    private static byte[] Join(string[] segments)
    {
        using var all = new MemoryStream();
        Array.ForEach(segments, segment => all.Write(File.ReadAllBytes(segment)));
        return all.ToArray();
    }

    private bool IsWholeOn(ClusterNode node)
    {
        try
        {
            return Join(ReplicaFiles.Segments(node, Stand.Topic, _partition)).AsSpan().StartsWith(_written);
        }
        catch (IOException)
        {
            // The repair is moving files.
            return false;
        }
    }

    // Byte for byte, since the checksum of a batch leaves out its offset and its leader's epoch.
    private async Task<Stall> AskEveryBrokerAsync(string place, TimeSpan timeMax)
    {
        var begunAt = Stopwatch.GetTimestamp();
        var (position, offset) = (0, 0L);
        var isOver = await Stand.ComesAsync(
            async () =>
            {
                foreach (var node in _stand.Cluster.Nodes)
                {
                    await using var client = await node.OpenAsync();
                    while (position < _written.Length && Take(await client.FetchAsync(Stand.Topic, _partition, offset)))
                    {
                    }
                }

                return position == _written.Length;
            },
            timeMax);
        return new Stall(Stopwatch.GetElapsedTime(begunAt), isOver);

        bool Take(Fetched fetched)
        {
            var served = fetched.Records.AsSpan(0, Math.Min(fetched.Records.Length, _written.Length - position));
            Assert.True(_written.AsSpan(position).StartsWith(served), $"A broker served the flipped {place}.");
            var before = position;
            while (RecordBatchHeader.TryRead(served, out var header) && header.TotalSizeInBytes <= served.Length)
            {
                served = served[(int)header.TotalSizeInBytes..];
                (position, offset) = (position + (int)header.TotalSizeInBytes, header.NextOffset);
            }

            return position > before;
        }
    }

    // By default librdkafka checks no checksums.
    private Stall Consume(string place, TimeSpan timeMax)
    {
        var config = new ConsumerConfig
        {
            BootstrapServers = _stand.Cluster.BootstrapServers,
            GroupId = "readers",
            EnableAutoCommit = false,
        };
        using var consumer = new ConsumerBuilder<byte[], string>(config).SetLogHandler((_, _) => { }).Build();
        var begunAt = Stopwatch.GetTimestamp();
        consumer.Assign(new TopicPartitionOffset(Stand.Topic, _partition, 0));
        var count = 0;
        while (count < _records.Count && Stopwatch.GetElapsedTime(begunAt) < timeMax)
        {
            try
            {
                if (consumer.Consume(Stand.WritePace) is { Message: var message } read)
                {
                    var record = new WireRecord(read.Offset, message.Value, Encoding.UTF8.GetString(message.Key ?? []));
                    Assert.True(record == _records[count++], $"librdkafka delivered the flipped {place}.");
                }
            }
            catch (ConsumeException)
            {
                // An error is no wrong record, and librdkafka asks again.
            }
        }

        return new Stall(Stopwatch.GetElapsedTime(begunAt), IsOver: count == _records.Count);
    }
}
