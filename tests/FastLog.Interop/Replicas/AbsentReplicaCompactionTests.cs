using System.Buffers.Binary;
using FastLog.Client;
using FastLog.Interop.Cluster;
using FastLog.Interop.Harness;
using FastLog.Interop.Wire;

namespace FastLog.Interop.Replicas;

/// <summary>A key is deleted and two transactions are aborted while a replica is away, and compaction goes on for
/// longer than <c>delete.retention.ms</c>.</summary>
public sealed class AbsentReplicaCompactionTests
{
    private const string Topic = "compacted";

    // Gets the same records and has no replica that is away, so it shows when compaction has had its time.
    private const string Witness = "witness";

    // A value, two records of transactions, a tombstone and two markers.
    private const int StoryEndOffset = 6;
    private const string Filler = "filler";
    private const string TombstoneSize = "-1";

    private static readonly string[] Topics = [Topic, Witness];

    private static readonly string[] Compacting =
        ["cleanup.policy=compact", "segment.bytes=1000", "min.cleanable.dirty.ratio=0.01", "delete.retention.ms=200"];

    [Theory]
    [InlineData(3_600_000, true)]
    [InlineData(500, false)]
    public async Task The_replica_serves_no_deleted_key_and_no_aborted_record_when_it_leads(
        int waitMsMax, bool isWaitedFor)
    {
        await using var cluster = await ServerCluster.StartCombinedAsync(
            3,
            $"log.cleaner.replica.wait.max.ms={waitMsMax}",
            "log.cleaner.backoff.ms=100",
            "log.cleaner.dedupe.buffer.size=8388608",
            "transaction.state.log.num.partitions=1");
        var absent = cluster.Node(3);
        await cluster.CreateTopicOnAsync(Topic, [1, 2, 3], Compacting);
        await cluster.CreateTopicOnAsync(Witness, [1, 2], Compacting);
        await using var plain = cluster.OpenProducer();
        await using var returning = cluster.OpenProducer("returning");
        await using var leaving = cluster.OpenProducer("leaving");
        await WriteToBothAsync(plain, "deleted", "a value");
        foreach (var producer in new[] { returning, leaving })
        {
            await producer.InitTransactionsAsync();
            await producer.BeginTransactionAsync();
            await WriteToBothAsync(producer, producer.Options.TransactionalId!, "aborted");
        }

        await absent.TerminateAsync();
        await WriteToBothAsync(plain, "deleted", null);
        await returning.AbortTransactionAsync();
        await leaving.AbortTransactionAsync();
        await CompactAsync(cluster, plain, isWaitedFor ? Witness : Topic);
        Assert.Equal(isWaitedFor, await HasStoryAsync(cluster, Topic));

        // A replica that has missed the marker would take this one for the end of the aborted transaction too.
        await returning.BeginTransactionAsync();
        await returning.WriteAsync(Topic, "last", "committed");
        await returning.CommitTransactionAsync();
        await absent.StartAsync();
        await cluster.ReassignAsync(Topic, 3, 1, 2);
        await cluster.UntilLedByAsync(Topic, absent);

        Assert.Equal(["last"], await ReadLiveKeysAsync(cluster));
    }

    private static Task<long[]> WriteToBothAsync(Producer producer, string key, string? value) =>
        Task.WhenAll(Topics.Select(topic => producer.WriteAsync(topic, key, value)));

    private static async Task CompactAsync(ServerCluster cluster, Producer producer, string watched)
    {
        await using var client = await cluster.Node(1).OpenAsync();
        foreach (var topic in Topics)
        {
            await cluster.UntilAsync(
                $"{topic} has its markers", async () => await client.EndOffsetAsync(topic, 0) == StoryEndOffset);
        }

        await cluster.UntilAsync($"{watched} has lost its tombstone and markers", async () =>
        {
            await WriteToBothAsync(producer, Filler, new string('x', 400));
            return !await HasStoryAsync(cluster, watched);
        });
    }

    // Markers are shown to no consumer, so the headers of the first segment's batches have to tell.
    private static async Task<bool> HasStoryAsync(ServerCluster cluster, string topic)
    {
        await using var client = await cluster.Node(1).OpenAsync();
        var fetched = await client.FetchAsync(topic, 0, 0, waits: true);
        Assert.Equal(WireErrors.None, fetched.Error);
        for (var rest = fetched.Records.AsSpan(); rest.Length >= WireBatch.HeaderBytes;)
        {
            if (BinaryPrimitives.ReadInt32BigEndian(rest[WireBatch.RecordsCountAt..]) > 0)
            {
                return BinaryPrimitives.ReadInt64BigEndian(rest) < StoryEndOffset;
            }

            rest = rest[WireBatch.HeaderBytes..];
        }

        return false;
    }

    // The last record comes only when no transaction before it is left open.
    private static async Task<IEnumerable<string>> ReadLiveKeysAsync(ServerCluster cluster)
    {
        var isLive = new Dictionary<string, bool>();
        await cluster.UntilAsync("the last record is read", async () =>
        {
            var read = await ExternalProgram.SucceedAsync(
                "kcat",
                [
                    "-b", cluster.BootstrapServers, "-C", "-q", "-e", "-t", Topic, "-o", "beginning",
                    "-X", "isolation.level=read_committed", "-f", "%k %S\\n",
                ]);
            foreach (var words in read.Lines.Select(line => line.Split(' ')))
            {
                isLive[words[0]] = words[1] != TombstoneSize;
            }

            return isLive.ContainsKey("last");
        });
        return isLive.Keys.Where(key => isLive[key] && key != Filler);
    }
}
