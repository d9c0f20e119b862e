using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Clients;

/// <summary>Reads one partition from its beginning, from its leader and from its followers, and over again when it has
/// read enough.</summary>
internal sealed class LogReader(SimulatedWorld world, BrokerCluster cluster, int id, string topic, int partition)
    : SimulatedClient(world, cluster, id)
{
    private PartitionPlace? _place;
    private long _offset;
    private int _lastEpoch = -1;

    /// <summary>A consumer's fetch, of a size and patience that are drawn.</summary>
    public static FetchRequest NewRequest(
        SimulatedWorld world, PartitionPlace place, int partition, long offset, int lastEpoch)
    {
        var request = new FetchRequest { MaxWaitMs = world.Random.Next(1, 500), MinBytes = 1 };
        var topicEntry = request.Topics.Add();
        topicEntry.TopicId = place.TopicId;
        var entry = topicEntry.Partitions.Add();
        entry.Partition = partition;
        entry.CurrentLeaderEpoch = place.LeaderEpoch;
        entry.FetchOffset = offset;
        entry.LastFetchedEpoch = lastEpoch;
        entry.PartitionMaxBytes = world.Random.Next(100, 10_000);
        return request;
    }

    protected override async Task RunAsync()
    {
        while (!Cluster.IsEnding)
        {
            _place ??= await FindAsync(topic, partition);
            var brokerId = World.Happens(0.4) ? World.Pick(_place.Replicas) : _place.Leader;
            var askedMs = World.NowMs;
            var response = await AskAsync(brokerId, NewRequest(World, _place, partition, _offset, _lastEpoch));
            if (response is not { Responses: [{ Partitions: [var found] }] }
                || Cluster.Disks?.WasGarbledSince(askedMs, brokerId, partition) == true || !TryTake(brokerId, found))
            {
                _place = null;
                await PauseAsync(World.Random.Next(10, 200));
            }
            else if (World.Happens(0.01))
            {
                (_offset, _lastEpoch) = (0, -1);
            }
        }
    }

    private bool TryTake(int brokerId, FetchResponse.PartitionData found)
    {
        var check = Cluster.CheckOf(topic, partition);
        var isMissing = found.DivergingEpoch.EndOffset >= 0 || found.ErrorCode == ErrorCode.OffsetOutOfRange;
        if (isMissing && check.MayDiverge)
        {
            (_offset, _lastEpoch) = (0, -1);
            return false;
        }

        if (isMissing && brokerId == _place!.Leader)
        {
            // Followers may be behind. Whoever leads has all that was ever read.
            throw new SimulationFailure(
                $"{topic}-{partition}: reader {Id} has read up to {_offset} in epoch {_lastEpoch}, and broker "
                + $"{brokerId} says {found.ErrorCode}, diverging at {found.DivergingEpoch.EndOffset}");
        }

        if (isMissing || found.ErrorCode != ErrorCode.None)
        {
            return false;
        }

        foreach (var (offset, value, epoch, _) in RecordText.Read(found.Records.Bytes))
        {
            if (offset > _offset && !check.MayDiverge)
            {
                throw new SimulationFailure($"{topic}-{partition}: broker {brokerId} goes on at {offset} for reader "
                    + $"{Id}, who asked for {_offset}");
            }

            if (offset >= _offset)
            {
                check.OnRead(brokerId, offset, value);
                (_offset, _lastEpoch) = (offset + 1, epoch);
            }
        }

        return true;
    }
}
