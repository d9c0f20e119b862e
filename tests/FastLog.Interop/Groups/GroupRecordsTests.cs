using FastLog.Interop.Harness;
using FastLog.Interop.Wire;

namespace FastLog.Interop.Groups;

/// <summary>What a broker writes about groups, read from its files: keys and values in Kafka's formats.</summary>
public sealed class GroupRecordsTests(ITestOutputHelper output)
{
    private const int ClassicGroup = 2;
    private static readonly int[] ConsumerGroup = [3, 4, 5, 6, 7, 8];

    private readonly long _beganAtMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    [Fact]
    public async Task Files_of_the_offsets_topic_hold_Kafkas_records()
    {
        await using BrokerProcess broker = await BrokerProcess.StartInMemoryAsync(GroupStand.BrokerProperties);
        long[] classic = await ReadAndLeaveAsync(broker, GroupClient.KafkaJs, "classic");
        long[] consumer = await ReadAndLeaveAsync(broker, GroupClient.PlatformaticConsumer, "consumer");
        Assert.Equal(0, await broker.TerminateAsync());

        var kinds = new SortedDictionary<(string Group, int Kind), int>();
        var offsets = new Dictionary<(string Group, int Partition), long>();
        foreach ((byte[] key, byte[] value) in await OffsetsTopicFiles.ReadAsync(broker))
        {
            (string group, int kind) = ReadRecord(key, value, offsets);
            kinds[(group, kind)] = kinds.GetValueOrDefault((group, kind)) + 1;
        }

        output.WriteLine(string.Join('\n', kinds.Select(kind => $"{kind.Key.Group}: {kind.Value} records of type {kind.Key.Kind}")));
        Assert.Equal(classic, OffsetsOf("classic"));
        Assert.Equal(consumer, OffsetsOf("consumer"));
        Assert.Equal([OffsetsTopicFiles.Commit, ClassicGroup], KindsOf("classic"));
        Assert.Equal([OffsetsTopicFiles.Commit, .. ConsumerGroup], KindsOf("consumer"));

        long[] OffsetsOf(string group) =>
            [.. Enumerable.Range(0, GroupStand.Partitions).Select(partition => offsets.GetValueOrDefault((group, partition), -1))];
        IEnumerable<int> KindsOf(string group) => kinds.Keys.Where(key => key.Group == group).Select(key => key.Kind);
    }

    private async Task<long[]> ReadAndLeaveAsync(BrokerProcess broker, GroupClient client, string name)
    {
        await using GroupStand stand = await GroupStand.StartAsync(output, broker, client, name);
        await stand.JoinAsync(1);
        await stand.UntilSharedAsync();
        await stand.UntilAllIsReadAsync();
        await stand.LeaveAsync(1);
        return await stand.CommittedAsync();
    }

    // The key's first field is its type; every key begins with the group then, and the newest record of a key counts.
    private (string Group, int Kind) ReadRecord(byte[] key, byte[] value, Dictionary<(string, int), long> offsets)
    {
        var reader = new WireReader(key);
        int kind = reader.Int16();
        string group = reader.String()!;
        if (kind != OffsetsTopicFiles.Commit)
        {
            return (group, kind);
        }

        Assert.Equal(group, reader.String());
        int partition = reader.Int32();
        Assert.Equal(0, reader.Remaining);
        var committed = new WireReader(value);
        Assert.Equal(4, committed.Int16());
        offsets[(group, partition)] = committed.Int64();
        Assert.InRange(committed.Int32(), -1, 0);
        // Compact: one more than the length of the empty metadata.
        Assert.Equal(1, committed.Int8());
        Assert.InRange(committed.Int64(), _beganAtMs, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        // Two tagged fields: the topic's id as tag 0, and eight bytes as tag 10000.
        Assert.Equal([2, 0, 16], committed.Raw(3).ToArray());
        Assert.NotEqual(new byte[16], committed.Raw(16).ToArray());
        Assert.Equal([0x90, 0x4E, 8], committed.Raw(3).ToArray());
        Assert.Equal(8, committed.Remaining);
        return (group, kind);
    }
}
