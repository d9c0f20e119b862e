using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Clients;

/// <summary>Commits higher and higher offsets in a group's name, and looks whether they ever go back.</summary>
internal sealed class OffsetCommitter(SimulatedWorld world, BrokerCluster cluster, int id)
    : SimulatedClient(world, cluster, id)
{
    private const string Group = "g";
    private const int CommitMsMax = 200;

    // A commit that nobody answered may be under way still, and be stored behind later ones.
    private const int UnderWayMsMax = 20_000;

    private readonly List<(long Offset, long SentMs)> _unanswered = [];
    private PartitionPlace? _place;
    private long _committed;
    private long _next;

    protected override async Task RunAsync()
    {
        while (!Cluster.IsEnding || !await TryCheckAsync())
        {
            await PauseAsync(World.Random.Next(CommitMsMax));
            _place ??= await FindAsync(InternalTopics.ConsumerOffsets, 0);
            var isDone = World.Happens(0.3) || Cluster.IsEnding
                ? await TryCheckAsync()
                : await TryCommitAsync(_place.Leader, ++_next);
            _place = isDone ? _place : null;
        }
    }

    private async Task<bool> TryCommitAsync(int brokerId, long offset)
    {
        var request = new OffsetCommitRequest { GroupId = Group, MemberId = "" };
        var topic = request.Topics.Add();
        topic.Name = BrokerCluster.Topic;
        topic.Partitions.Add().CommittedOffset = offset;
        var sentMs = World.NowMs;
        var response = await AskAsync(brokerId, request);
        if (response?.Topics[0].Partitions[0].ErrorCode == ErrorCode.None)
        {
            World.History.Note($"offset {offset} is committed on broker {brokerId}");
            _committed = offset;
            return true;
        }

        _unanswered.Add((offset, sentMs));
        return false;
    }

    private async Task<bool> TryCheckAsync()
    {
        // A broker that leads no more may answer what was true in its time. Who leads is known for certain only here.
        if (Cluster.LeaderOf(InternalTopics.ConsumerOffsets, 0) is not { } leading)
        {
            return false;
        }

        var request = new OffsetFetchRequest();
        var group = request.Groups.Add();
        (group.GroupId, group.Topics) = (Group, []);
        var topic = group.Topics.Add();
        topic.Name = BrokerCluster.Topic;
        topic.PartitionIndexes.Add(0);
        var topicId = Cluster.Brokers[leading.Leader - 1].Image.FindTopic(BrokerCluster.Topic)?.Id;
        var response = await AskAsync(leading.Leader, request);

        // A coordinator has no offsets for a topic that it takes for deleted.
        if (response?.Groups[0] is not { ErrorCode: ErrorCode.None } found
            || (!Cluster.Image.Deletions.IsEmpty && Cluster.Image.FindTopic(topicId ?? Guid.Empty) is null)
            || Cluster.LeaderOf(InternalTopics.ConsumerOffsets, 0) != leading)
        {
            return false;
        }

        Check(Math.Max(0, found.Topics[0].Partitions[0].CommittedOffset), leading.Leader);
        return true;
    }

    private void Check(long offset, int brokerId)
    {
        _unanswered.RemoveAll(commit => World.NowMs - commit.SentMs > UnderWayMsMax);
        if (offset < _committed && !_unanswered.Exists(commit => commit.Offset == offset))
        {
            throw new SimulationFailure(
                $"offset {_committed} was committed, and broker {brokerId} says that it is {offset}");
        }
    }
}
