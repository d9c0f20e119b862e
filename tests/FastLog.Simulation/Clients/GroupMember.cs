using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Clients;

/// <summary>A member of a consumer group, which leaves now and then. No two have a partition in one epoch.</summary>
internal sealed class GroupMember(
    SimulatedWorld world,
    BrokerCluster cluster,
    int id,
    string topic,
    Dictionary<(int Epoch, int Partition), int> owners)
    : SimulatedClient(world, cluster, id)
{
    private const int LeavingEpoch = -1;

    private PartitionPlace? _place;
    private int _epoch;

    public int[] Partitions { get; private set; } = [];

    protected override async Task RunAsync()
    {
        var topicId = (await FindAsync(topic, 0)).TopicId;
        while (!Cluster.IsEnding)
        {
            _place ??= await FindAsync(InternalTopics.ConsumerOffsets, 0);
            if (_epoch > 0 && World.Happens(0.04))
            {
                (_epoch, Partitions) = (LeavingEpoch, []);
            }

            Take(await AskAsync(_place.Leader, NewRequest(topicId)));
            await PauseAsync(World.Random.Next(400));
        }
    }

    private void Take(ConsumerGroupHeartbeatResponse? response)
    {
        switch (response?.ErrorCode)
        {
            case ErrorCode.None when _epoch != LeavingEpoch:
                Own(response);
                break;
            case ErrorCode.None or ErrorCode.FencedMemberEpoch or ErrorCode.UnknownMemberId
                or ErrorCode.GroupIdNotFound:
                (_epoch, Partitions) = (0, []);
                break;
            case { } error when !error.IsRetriable():
                throw new SimulationFailure($"member {Id} is told {error}: {response.ErrorMessage}");
            default:
                _place = null;
                break;
        }
    }

    private void Own(ConsumerGroupHeartbeatResponse response)
    {
        var given = response.Assignment?.TopicPartitions.SelectMany(one => one.Partitions).ToArray() ?? Partitions;
        if (response.MemberEpoch != _epoch || !given.SequenceEqual(Partitions))
        {
            World.History.Note($"member {Id} is assigned [{string.Join(' ', given)}] in epoch {response.MemberEpoch}");
        }

        if (response.MemberEpoch < _epoch)
        {
            throw new SimulationFailure($"member {Id} goes back from epoch {_epoch} to {response.MemberEpoch}");
        }

        (_epoch, Partitions) = (response.MemberEpoch, given);
        foreach (var partition in given.Where(one => !owners.TryAdd((_epoch, one), Id) && owners[(_epoch, one)] != Id))
        {
            throw new SimulationFailure($"two members have {topic}-{partition} in epoch {_epoch}");
        }
    }

    private ConsumerGroupHeartbeatRequest NewRequest(Guid topicId)
    {
        var request = new ConsumerGroupHeartbeatRequest
        {
            GroupId = "members",
            MemberId = $"member-{Id}",
            MemberEpoch = _epoch,
            RebalanceTimeoutMs = 3_000,
            SubscribedTopicNames = [topic],
            TopicPartitions = [],
        };
        if (Partitions.Length > 0)
        {
            var owned = request.TopicPartitions.Add();
            owned.TopicId = topicId;
            owned.Partitions.AddRange(Partitions);
        }

        return request;
    }
}
