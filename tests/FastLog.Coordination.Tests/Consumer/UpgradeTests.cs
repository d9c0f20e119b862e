using FastLog.Coordination.Consumer;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using static FastLog.Coordination.Tests.Consumer.MixedGroup;

namespace FastLog.Coordination.Tests.Consumer;

/// <summary>Which running classic groups a member of the consumer protocol may convert.</summary>
public sealed class UpgradeTests
{
    [Theory]
    [InlineData("tasks", null, "616263")]
    // Kafka Streams has its process id and its tasks in the user data, after its version and the latest that it knows.
    [InlineData("stream", "0000000B0000000B0102030405060708090A0B0C0D0E0F10", "0000000B0000000B00000001")]
    public void A_group_whose_assignments_have_user_data_is_left_alone(string assignor, string? sent, string assigned)
    {
        using var mixed = new MixedGroup();
        var (joined, assignment) = Form(mixed, assignor, sent, assigned);
        var endOffset = mixed.Bench.Log.EndOffset;

        var refused = mixed.Enter("new");

        Assert.Equal(ErrorCode.GroupIdNotFound, refused.ErrorCode);
        Assert.Contains($"custom assignor '{assignor}'", refused.ErrorMessage, StringComparison.Ordinal);
        Assert.Equal((GroupType.Classic, endOffset), (mixed.Group.Type, mixed.Bench.Log.EndOffset));
        Assert.Equal(ErrorCode.None, mixed.Beat(joined));
        Assert.Equal(assignment, mixed.Sync(joined).Assignment.ToArray());

        // It stays so while its members rebalance, and ends when they have stopped.
        mixed.BeginJoin(Joining(null, "", assignor));
        Assert.Equal(ErrorCode.GroupIdNotFound, mixed.Enter("new").ErrorCode);
        mixed.Remove([.. ((ClassicGroup)mixed.Group).Members.Select(member => (member.Id, member.InstanceId))]);
        Assert.Equal(4, mixed.Enter("new").Assigned()!.Count);
    }

    [Theory]
    [InlineData("range", null, null)]
    [InlineData("range", "", "")]
    [InlineData("cooperative-sticky", "00000001", null)]
    public void A_group_without_user_data_in_its_assignments_is_converted(string name, string? sent, string? assigned)
    {
        using var mixed = new MixedGroup();
        var (joined, _) = Form(mixed, name, sent, assigned);

        Assert.Equal(ErrorCode.None, mixed.Enter("new").ErrorCode);

        Assert.Equal(4, Assert.IsType<ConsumerGroup>(mixed.Group).Members[joined.MemberId].Current.Assigned.Count);
    }

    [Theory]
    [InlineData("connect", 2, "its protocol type is 'connect'")]
    [InlineData("consumer", 0, "group.consumer.max.size")]
    [InlineData("consumer", 2, "is malformed")]
    public void A_refusal_names_its_cause(string protocolType, int membersMax, string cause)
    {
        using var mixed = new MixedGroup(new() { ConsumerMembersMax = membersMax });
        var request = Joining(null);
        request.ProtocolType = protocolType;
        mixed.Sync(mixed.Join(request), [0]);

        var refused = mixed.Enter("new");

        Assert.Equal(ErrorCode.GroupIdNotFound, refused.ErrorCode);
        Assert.Contains(cause, refused.ErrorMessage, StringComparison.Ordinal);
    }

    private static (JoinGroupResponse Joined, byte[] Assignment) Form(
        MixedGroup mixed, string assignor, string? subscriptionData, string? assignmentData)
    {
        var request = Joining(null, "", assignor);
        request.Protocols[0].Metadata = Subscription("t", Bytes(subscriptionData));
        var joined = mixed.Join(request);
        var assignment = new ConsumerProtocolAssignment { UserData = Bytes(assignmentData) };
        assignment.AssignedPartitions.Add(new() { Topic = "t", Partitions = { 0, 1, 2, 3 } });
        var bytes = VersionPrefixed.ToArray(assignment, 1);
        Assert.Equal([0, 1, 2, 3], PartitionsIn(mixed.Sync(joined, bytes)));
        return (joined, bytes);
    }

    private static ReadOnlyMemory<byte>? Bytes(string? hex) =>
        hex is null ? default(ReadOnlyMemory<byte>?) : Convert.FromHexString(hex);
}
