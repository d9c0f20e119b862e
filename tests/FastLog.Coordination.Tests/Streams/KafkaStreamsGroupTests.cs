using FastLog.Coordination.Runtime;
using FastLog.Coordination.Streams;
using FastLog.Coordination.Tests.Simulation;
using FastLog.KafkaData;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Tests.Streams;

/// <summary>A group of two instances with standby tasks, as Kafka 4.2.1 stored and described it.</summary>
public sealed class KafkaStreamsGroupTests : IDisposable
{
    private static readonly ILookup<string, byte[][]> Rows = KafkaDataDirectory.ReadText("streams-group.tsv")
        .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split('\t'))
        .ToLookup(row => row[0], row => row[1..].Select(Convert.FromHexString).ToArray());

    private readonly StreamsBench _streams = new();

    public KafkaStreamsGroupTests()
    {
        _streams.Limits = _streams.Limits with { StandbyReplicas = 1 };
        _streams.Bench.Topics =
            SimulatedTopics.None.With("words", 3).With("wc-n-repartition", 3).With("wc-n-changelog", 3);
        foreach (var row in Rows["record"])
        {
            _streams.Bench.Shard.OnRecord(Decode(row), producerId: -1);
        }
    }

    private StreamsGroup Group => (StreamsGroup)_streams.Bench.Shard.Groups.Find("wc")!;

    public void Dispose() => _streams.Dispose();

    [Fact]
    public void What_is_read_is_written_with_the_same_bytes()
    {
        var state = StreamsGroupState.None;
        foreach (var row in Rows["record"])
        {
            var record = Decode(row);
            state = state.After(record);
            var written = record.Key switch
            {
                StreamsGroupMetadataKey => StreamsRecords.GroupEpoch("wc", state.GroupEpoch, state.Basis),
                StreamsGroupTopologyKey => StreamsRecords.Topology("wc", state.Topology),
                StreamsGroupMemberMetadataKey { MemberId: var id } =>
                    StreamsRecords.Member("wc", id, state.Members[id].Metadata),
                StreamsGroupTargetAssignmentMemberKey { MemberId: var id } =>
                    StreamsRecords.Target("wc", id, state.TargetOf(id)),
                StreamsGroupCurrentMemberAssignmentKey { MemberId: var id } =>
                    StreamsRecords.Current("wc", state.Members[id]),
                _ => StreamsRecords.TargetEpoch("wc", state.AssignmentEpoch),
            };
            Assert.Equal(row[0], VersionPrefixed.ToArray(written.Key, written.KeyVersion));
            Assert.Equal(row[1], VersionPrefixed.ToArray(written.Value!, written.ValueVersion));
        }

        Assert.Equal(6, Rows["record"].Select(row => Decode(row).KeyVersion).Distinct().Count());
    }

    [Fact]
    public void It_is_described_as_Kafka_described_it()
    {
        var response = new StreamsGroupDescribeResponse();
        response.DecodeFrom(Rows["described"].Single()[0], 0);

        var described = StreamsDescription.Of(Group, _streams.Bench.Topics);

        Assert.Equal(Text(response.Groups[0]), Text(described));

        static List<string> Text(StreamsGroupDescribeResponse.DescribedGroup group) =>
        [
            $"{group.GroupState} {group.GroupEpoch} {group.AssignmentEpoch}",
            Convert.ToHexString(VersionPrefixed.ToArray(group.Topology!, 0)),
            .. group.Members.Select(member => Convert.ToHexString(VersionPrefixed.ToArray(member, 0))).Order(),
        ];
    }

    [Fact]
    public void Its_members_keep_their_tasks_and_the_same_application_may_join()
    {
        foreach (var member in Group.State.Members.Values)
        {
            var stay = StreamsBench.Stay(member.Id, member.Epoch, member.Current.Assigned);
            stay.GroupId = "wc";
            var response = _streams.Send(stay);
            Assert.Equal((ErrorCode.None, null), (response.ErrorCode, response.ActiveTasks));
        }

        var join = new StreamsGroupHeartbeatRequest();
        join.DecodeFrom(Rows["join"].Single()[0], 0);
        join.MemberId = "another";
        Assert.Equal(ErrorCode.None, _streams.Send(join).ErrorCode);
    }

    private static CoordinatorRecord Decode(byte[][] row) =>
        CoordinatorRecord.Decode(row[0], row[1], GroupShard.NewMessages)!.Value;
}
