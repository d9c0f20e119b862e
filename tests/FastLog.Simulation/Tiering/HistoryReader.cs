using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Clients;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Tiering;

/// <summary>
/// Reads a tiered partition from its leader and its followers. It begins at the start or at a time, again and again,
/// and at the end it reads all from one replica.
/// </summary>
internal sealed class HistoryReader(
    SimulatedWorld world, BrokerCluster cluster, int id, int partition, double restartChance)
    : SimulatedClient(world, cluster, id)
{
    private PartitionPlace? _place;
    private long _offset = -1;
    private int _lastEpoch = -1;

    private PartitionLedger Ledger => Cluster.Tiers!.LedgerOf(partition);

    protected override async Task RunAsync()
    {
        while (!Cluster.IsEnding)
        {
            await StepAsync(mayAskTime: true, place => World.Happens(0.4) ? World.Pick(place.Replicas) : place.Leader);
            _offset = World.Happens(restartChance) ? -1 : _offset;
            await PauseAsync(World.Random.Next(60));
        }

        var choice = World.Random.Next(100);
        _offset = -1;
        while (!await StepAsync(mayAskTime: false, PickOne))
        {
        }

        // After a switch a follower may start later than its leader.
        int PickOne(PartitionPlace place) =>
            Ledger.WasSwitchedOff ? place.Leader : place.Replicas[choice % place.Replicas.Length];
    }

    /// <returns>Whether it has read all.</returns>
    private async Task<bool> StepAsync(bool mayAskTime, Func<PartitionPlace, int> pickBroker)
    {
        var place = _place ??= await FindAsync(BrokerCluster.Topic, partition);
        var end = _offset >= 0 ? await FetchAsync(place, pickBroker(place))
            : await (mayAskTime && World.Happens(0.6) ? SeekTimeAsync(place) : SeekStartAsync(place)) ? long.MaxValue
            : null;
        if (end is null)
        {
            _place = null;
            await PauseAsync(World.Random.Next(10, 200));
        }

        return _offset >= end;
    }

    private async Task<bool> SeekStartAsync(PartitionPlace place)
    {
        var startMin = Ledger.StartMinOf(place.LeaderEpoch);
        if (await ListAsync(place, OffsetQueries.Earliest) is not { } found)
        {
            return false;
        }

        Ledger.OnStart(place.LeaderEpoch, found.Offset, startMin);
        (_offset, _lastEpoch) = (found.Offset, -1);
        return true;
    }

    private async Task<bool> SeekTimeAsync(PartitionPlace place)
    {
        var (known, startMin) = (Ledger.Firm().ToList(), Ledger.StartMinOf(place.LeaderEpoch));
        var timeMs = World.Random.NextInt64(ManualClock.StartMs, World.Clock.NowMs + 1);
        if (await ListAsync(place, timeMs) is not { } found)
        {
            return false;
        }

        // A leader that was replaced does not know all that is committed.
        var leads = Cluster.LeaderOf(BrokerCluster.Topic, partition) == (place.Leader, place.LeaderEpoch);
        var end = found.Offset >= 0 ? found.Offset : leads ? long.MaxValue : 0;
        var isWrong = found.Offset >= 0
            && (found.Timestamp < timeMs || (found.Offset < startMin && !Ledger.WasSwitchedOff));
        if (isWrong || known.Exists(record => record.TimestampMs >= 0 && Ledger.IsFirm(record.Offset, record.Epoch)
            && (record.Offset == found.Offset
                ? record.TimestampMs != found.Timestamp && Ledger.IsFirm(found.Offset, found.LeaderEpoch)
                : record.Offset >= Ledger.StartMax && record.Offset < end && record.TimestampMs >= timeMs
                    && record.Epoch <= place.LeaderEpoch)))
        {
            throw new SimulationFailure($"{Ledger.Name}: broker {place.Leader} finds offset {found.Offset} of the time "
                + $"{found.Timestamp} for {timeMs}, which is not the first record from then on");
        }

        (_offset, _lastEpoch) = (found.Offset, -1);
        return true;
    }

    private async Task<ListOffsetsResponse.ListOffsetsPartitionResponse?> ListAsync(PartitionPlace place, long timeMs)
    {
        var request = new ListOffsetsRequest { ReplicaId = -1 };
        var topic = request.Topics.Add();
        topic.Name = BrokerCluster.Topic;
        var entry = topic.Partitions.Add();
        (entry.PartitionIndex, entry.CurrentLeaderEpoch, entry.Timestamp) = (partition, place.LeaderEpoch, timeMs);
        return await AskAsync(place.Leader, request)
            is { Topics: [{ Partitions: [{ ErrorCode: ErrorCode.None } found] }] }
            ? found
            : null;
    }

    /// <returns>The broker's high watermark; null when it gave none.</returns>
    private async Task<long?> FetchAsync(PartitionPlace place, int brokerId)
    {
        var (isLeader, startMin) = (brokerId == place.Leader, Ledger.StartMinOf(place.LeaderEpoch));
        var request = LogReader.NewRequest(World, place, partition, _offset, _lastEpoch);
        if (await AskAsync(brokerId, request) is not { Responses: [{ Partitions: [var found] }] })
        {
            return null;
        }

        if (World.History.IsTold && found.Records.Bytes.IsEmpty && _offset != found.HighWatermark)
        {
            World.History.Note($"{Ledger.Name}: broker {brokerId} gives reader {Id} nothing at {_offset} after epoch "
                + $"{_lastEpoch}: {found.ErrorCode}, diverging at {found.DivergingEpoch.EndOffset}");
        }

        if (found.DivergingEpoch.EndOffset >= 0 || found.ErrorCode == ErrorCode.OffsetOutOfRange)
        {
            // Followers may be behind. Whoever leads has all that was ever read, unless it is deleted.
            var mayBeGone = _offset < Ledger.StartMax || !Ledger.IsFirm(_offset - 1, _lastEpoch);
            if (isLeader && !mayBeGone)
            {
                throw new SimulationFailure($"{Ledger.Name}: reader {Id} has read up to {_offset} in epoch "
                    + $"{_lastEpoch}, and broker {brokerId} says {found.ErrorCode}, diverging at "
                    + $"{found.DivergingEpoch.EndOffset}");
            }

            _offset = mayBeGone ? -1 : _offset;
            return null;
        }

        if (found.ErrorCode != ErrorCode.None)
        {
            return null;
        }

        foreach (var record in RecordText.Read(found.Records.Bytes).Where(record => record.Offset >= _offset))
        {
            var skips = record.Offset > _offset && !((isLeader || Ledger.HasGap) && Ledger.MaySkipTo(record.Offset));
            if (skips || (isLeader && record.Offset < startMin && !Ledger.WasSwitchedOff))
            {
                throw new SimulationFailure($"{Ledger.Name}: broker {brokerId} gives offset {record.Offset} to reader "
                    + $"{Id}, who asked for {_offset}; all below {startMin} is deleted");
            }

            Ledger.OnCommitted(record, $"on broker {brokerId}", isLeader ? place.LeaderEpoch : -1);
            (_offset, _lastEpoch) = (record.Offset + 1, record.Epoch);
        }

        return found.HighWatermark;
    }
}
