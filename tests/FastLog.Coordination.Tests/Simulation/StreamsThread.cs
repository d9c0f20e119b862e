using FastLog.Coordination.Runtime;
using FastLog.Coordination.Streams;
using FastLog.Coordination.Tests.Streams;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Tests.Simulation;

/// <summary>
/// A member of a streams group (KIP-1071). Subtopology 0 reads topic-0 and has state, and 1 reads topic-1. Like Kafka's
/// client it says what it owns only after a change or a failure.
/// </summary>
internal sealed class StreamsThread(
    SimulatedWorld world,
    SimulatedNetwork network,
    CommittingClient commits,
    GroupWatch watch,
    ConsumerSettings settings)
    : ISimulatedConsumer
{
    private const int RequestTimeoutMs = 5_000;
    private const int ChangeMsMax = 1_500;

    private TaskSet _target = TaskSet.Empty;
    private int _epoch;
    private int _round;
    private bool _mustTellOwned;
    private bool _isChanging;

    public string Name => settings.Name;

    public string? InstanceId => null;

    public string ProcessId { get; } = $"process-{world.Random.Next(3)}";

    public string MemberId { get; } = world.NewId().ToString("N");

    public bool IsAlive { get; private set; }

    /// <summary>Set when the coordinator has let it go, which it does not know yet.</summary>
    public bool IsFenced { get; set; }

    public bool IsStable => IsAlive && _epoch > 0 && Tasks.Equals(_target);

    public TaskSet Tasks { get; private set; } = TaskSet.Empty;

    public IReadOnlySet<(string Topic, int Partition)> Owned => Tasks.Tasks.Where(task => task.Role == TaskRole.Active)
        .Select(task => ($"topic-{task.Subtopology}", task.Partition)).ToHashSet();

    public IEnumerable<string> TopicsWanted => ["topic-0", "topic-1"];

    public void Start()
    {
        IsAlive = true;
        Rejoin();
    }

    public void Subscribe(IReadOnlyList<string> topics) => Reconnect();

    public void Kill()
    {
        IsAlive = false;
        Drop();
    }

    public void Close()
    {
        Kill();
        Send(new() { GroupId = settings.Group, MemberId = MemberId, MemberEpoch = -1 }, static _ => { });
    }

    /// <summary>Says once more what it owns, as after a lost connection.</summary>
    public void Reconnect() => _mustTellOwned = true;

    private void Drop()
    {
        _round++;
        (Tasks, _target, _epoch, _isChanging, IsFenced) = (TaskSet.Empty, TaskSet.Empty, 0, false, false);
    }

    private void Rejoin()
    {
        Heartbeat();
        Commit();
    }

    private void Heartbeat()
    {
        var request = _epoch == 0
            ? StreamsBench.Join(
                MemberId, ProcessId, StreamsBench.Part("0", "topic-0", "changelog"), StreamsBench.Part("1", "topic-1"))
            : StreamsBench.Stay(MemberId, _epoch, _mustTellOwned ? Tasks : null);
        request.GroupId = settings.Group;
        _mustTellOwned = false;
        var round = _round;
        Send(request, response =>
        {
            if (round == _round)
            {
                OnHeartbeat(response);
            }
        });
    }

    private void Send(StreamsGroupHeartbeatRequest request, Action<StreamsGroupHeartbeatResponse?> act) => network.Call(
        $"{Name} heartbeat {request.MemberEpoch}",
        RequestTimeoutMs,
        (shard, turn, reply) => shard.StreamsProtocol.Heartbeat(turn, new(Name, "/10.0.0.1", 0), request, response =>
        {
            if (response.ErrorCode == ErrorCode.None && response.MemberEpoch > 0)
            {
                watch.OnAssigned(response.MemberEpoch);
            }

            reply(response);
        }),
        ShardAnswer.Failed<StreamsGroupHeartbeatResponse>,
        act);

    private void OnHeartbeat(StreamsGroupHeartbeatResponse? response)
    {
        switch (response?.ErrorCode)
        {
            case ErrorCode.None:
                Follow(response);
                break;
            case ErrorCode.FencedMemberEpoch or ErrorCode.UnknownMemberId or ErrorCode.GroupIdNotFound:
                world.Note($"{Name}: {response.ErrorCode}");
                Drop();
                Later(world.Random.Next(100, 300), Rejoin);
                return;
            case null or ErrorCode.NotCoordinator or ErrorCode.CoordinatorNotAvailable
                or ErrorCode.CoordinatorLoadInProgress or ErrorCode.UnknownServerError:
                _mustTellOwned = true;
                break;
            default:
                throw new SimulationFailure($"{Name}: {response.ErrorCode} {response.ErrorMessage}");
        }

        Later(ModernConsumer.HeartbeatIntervalMs, Heartbeat);
    }

    private void Follow(StreamsGroupHeartbeatResponse response)
    {
        SimulationFailure.Unless(
            response.MemberEpoch >= _epoch, () => $"{Name}: epoch {response.MemberEpoch} after {_epoch}");
        _epoch = response.MemberEpoch;
        if (response.Status!.Any(status => (StreamsStatus)status.StatusCode
            is StreamsStatus.MissingInternalTopics or StreamsStatus.IncorrectlyPartitionedTopics))
        {
            // The broker creates the changelog, and an operator lets it grow with its source.
            world.Topics = world.Topics.With("changelog", world.Topics.Find("topic-0")!.Value.PartitionsCount);
        }

        if (StreamsBench.TasksOf(response) is not { } target || target.Equals(_target))
        {
            return;
        }

        _target = target;
        world.Note($"{Name} is told in {_epoch}: {target}");
        if (!_isChanging && target.ContainsAll(Tasks))
        {
            Take();
        }
        else if (!_isChanging)
        {
            _isChanging = true;
            Later(world.Random.Next(ChangeMsMax), Take);
        }
    }

    private void Take()
    {
        (Tasks, _mustTellOwned, _isChanging) = (_target, true, false);
        world.Note($"{Name} of {ProcessId} owns in {_epoch}: {Tasks}");
        commits.Begin(this);
    }

    private void Commit() => Later(world.Random.Next(300, 3_000), () =>
    {
        commits.Commit(this, _epoch, MemberId, static _ => { });
        Commit();
    });

    private void Later(int delayMs, Action action)
    {
        var round = _round;
        world.Time.After(delayMs, () =>
        {
            if (round == _round)
            {
                action();
            }
        });
    }
}
