using FastLog.Coordination.Runtime;
using FastLog.Coordination.Share;
using FastLog.Coordination.Tests.Groups;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Tests.Share;

/// <summary>
/// Seeded histories of a share group whose share.version goes up and down, while its coordinator crashes and its log
/// refuses writes and is compacted. After every step the group is what its answers said, and Kafka can load it.
/// </summary>
public sealed class ShareVersionHistoryTests : IDisposable
{
    private readonly Dictionary<string, int> _members = [];
    private readonly Dictionary<Guid, int> _initialized = [];
    private GroupBench _bench = null!;
    private bool _isRaised;
    private bool _wasRaised;
    private int _stateEpoch;

    public static TheoryData<int> Seeds => new(Enumerable.Range(1, 30));

    private ShareProtocol Protocol => _bench.Shard.ShareProtocol;

    public void Dispose() => _bench.Dispose();

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_group_keeps_its_members_topics_and_epochs_through_migrations(int seed)
    {
        var random = new Random(seed);
        _bench = new GroupBench(options: new()
        {
            UsesKafkaShareRecords = () => _isRaised,
            ShareLimitsOf = _ => new(int.MaxValue, 5_000),
        });
        for (var step = 0; step < 100; step++)
        {
            _bench.RefuseNext(random.Next(5) == 0 ? ErrorCode.NotEnoughReplicas : ErrorCode.None);
            Step(random);
            Assert.Equal(_members.Keys.Order(), DescribeMembers().Order());
            var ready = Protocol.TopicsOf("g").Topics.Where(topic => topic.InitializedCount > 0);
            Assert.Equal(_initialized, ready.ToDictionary(topic => topic.Id, topic => topic.InitializedCount));
            Assert.True(KafkaLoader.Of(_bench.Log).KafkaRecordsCount == 0 || _wasRaised);
        }

        _bench.RefuseNext(ErrorCode.None);
        SetLevel(isRaised: true);
        _bench.Time.Advance(1_000);
        Reset();
        Beat("last", "t");
        _members.Keys.ToList().ForEach(member => Beat(member, topic: null));
        var kafka = KafkaLoader.Of(_bench.Log.Compacted(random));
        Assert.False(kafka.HasOwnRecords);
        Assert.Equal(_members, kafka.Members);
        Assert.True(kafka.Epoch >= _stateEpoch);
        Assert.Equal(_initialized, kafka.InitializedCounts.ToDictionary(t => IdOf(t.Key), t => t.Value));
    }

    private Guid IdOf(string topic) => _bench.Topics.Find(topic)!.Value.Id;

    private IEnumerable<string> DescribeMembers() =>
        (_bench.Shard.Groups.Find("g") as ShareGroup)?.Members.Keys ?? [];

    private void Step(Random random)
    {
        var member = $"m{random.Next(3)}";
        switch (random.Next(9))
        {
            case 0:
                // The coordinator may crash before the migration is durable.
                _bench.FlushesAtOnce = false;
                SetLevel(!_isRaised);
                _bench.Time.Advance(random.Next(2));
                _bench.FlushesAtOnce = true;
                if (random.Next(2) == 0)
                {
                    Crash(random);
                }

                _bench.Log.Flush();
                break;
            case 1:
                Crash(random);
                break;
            case 2 or 3:
                Beat(member, random.Next(2) == 0 ? "t" : "u");
                break;
            case 4 or 5 when _members.ContainsKey(member):
                Leave(member);
                break;
            case 6:
                Complete();
                break;
            case 7:
                Reset();
                break;
            default:
                _bench.Time.Advance(random.Next(1_000));
                break;
        }
    }

    private void SetLevel(bool isRaised)
    {
        (_isRaised, _wasRaised) = (isRaised, _wasRaised || isRaised);
        _bench.Runner.RunForAll((shard, turn, id) => shard.ShareProtocol.FollowShareVersion(turn, id));
    }

    private void Crash(Random random)
    {
        _bench.Log.Abandon();
        _bench.Dispose();
        var log = _bench.Log.AfterCrash(random);
        log.Flush();
        _bench = new GroupBench(random.Next(2) == 0 ? log.Compacted(random) : log, _bench.Options);
    }

    private void Beat(string member, string? topic)
    {
        var response = Send(member, _members.GetValueOrDefault(member), topic);
        if (response.ErrorCode == ErrorCode.None)
        {
            Assert.True(response.MemberEpoch >= _members.GetValueOrDefault(member));
            _members[member] = response.MemberEpoch;
        }
    }

    private void Leave(string member)
    {
        if (Send(member, -1, topic: null).ErrorCode == ErrorCode.None)
        {
            _members.Remove(member);
        }
    }

    private ShareGroupHeartbeatResponse Send(string member, int epoch, string? topic)
    {
        var request = new ShareGroupHeartbeatRequest { GroupId = "g", MemberId = member, MemberEpoch = epoch };
        request.SubscribedTopicNames = topic is null ? null : [topic];
        var response = _bench.Ask<ShareGroupHeartbeatResponse>(
            (shard, turn, reply) => shard.ShareProtocol.Heartbeat(turn, new("c", "/h", 1), request, reply));
        Assert.True(response.ErrorCode is ErrorCode.None or ErrorCode.CoordinatorNotAvailable, response.ErrorMessage);
        return response;
    }

    private void Complete()
    {
        var pending = Protocol.TopicsOf("g").Topics.Where(topic => topic.IsPending).ToHashSet();
        var answer = Ask(turn =>
        {
            Protocol.Complete(turn, "g", pending);
            return new();
        });
        foreach (var topic in pending)
        {
            _stateEpoch = Math.Max(_stateEpoch, topic.StateEpoch);
            if (answer.Error == ErrorCode.None)
            {
                _initialized[topic.Id] = topic.PartitionsCount;
            }
        }
    }

    private void Reset()
    {
        if (Ask(turn => Protocol.BeginReset(turn, "g", ["t"])) is { Error: ErrorCode.None } reset)
        {
            Assert.True(reset.StateEpoch > _stateEpoch);
            _stateEpoch = reset.StateEpoch;
        }
    }

    private ShareTopicsAnswer Ask(Func<Turn, ShareTopicsAnswer> decide) =>
        _bench.Ask<ShareTopicsAnswer>((_, turn, reply) => turn.Answer(reply, decide(turn)));
}
