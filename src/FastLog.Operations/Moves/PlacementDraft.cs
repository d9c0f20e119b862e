using FastLog.Client;

namespace FastLog.Operations.Moves;

/// <summary>A broker, as planners see it.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Rack">Its rack, or null.</param>
/// <param name="IsRunning">Whether replicas can be moved to it.</param>
public sealed record PlacedBroker(int Id, string? Rack, bool IsRunning = true);

/// <summary>A partition, as planners see it.</summary>
/// <param name="Partition">Topic and number.</param>
/// <param name="Replicas">The brokers that hold it, the preferred leader first.</param>
/// <param name="SizeInBytes">The size of one replica.</param>
public sealed record PlacedPartition(
    TopicAndPartition Partition, IReadOnlyList<int> Replicas, long SizeInBytes);

/// <summary>Where partitions lie while somebody plans. It knows what each running broker holds, and keeps to the rule
/// that no broker holds a partition twice.</summary>
internal sealed class PlacementDraft
{
    private readonly PlacedPartition[] _partitions;
    private readonly Dictionary<int, string?> _racks;
    private readonly Dictionary<int, BrokerLoad> _loads;

    /// <summary>Begins with what is there.</summary>
    public PlacementDraft(IReadOnlyCollection<PlacedBroker> brokers, IEnumerable<PlacedPartition> partitions)
    {
        _partitions = [.. partitions];
        _racks = brokers.ToDictionary(broker => broker.Id, broker => broker.Rack);
        Brokers =
        [
            .. brokers.Where(broker => broker.IsRunning).Select(broker => new BrokerLoad(broker.Id, broker.Rack)),
        ];
        _loads = Brokers.ToDictionary(load => load.Id);
        RacksMax = Brokers.Select(broker => broker.Rack).Distinct().Count();
        for (var index = 0; index < _partitions.Length; index++)
        {
            foreach (var broker in _partitions[index].Replicas)
            {
                Find(broker)?.Add(index, _partitions[index]);
            }
        }
    }

    /// <summary>All partitions as they lie now, in the order in which they were given.</summary>
    public IReadOnlyList<PlacedPartition> Partitions => _partitions;

    /// <summary>The brokers that replicas can be moved to.</summary>
    public IReadOnlyList<BrokerLoad> Brokers { get; }

    /// <summary>Over so many racks a partition can be spread.</summary>
    public int RacksMax { get; }

    /// <summary>A running broker, or null.</summary>
    public BrokerLoad? Find(int brokerId) => _loads.GetValueOrDefault(brokerId);

    /// <summary>Gives one broker's replica to another, which has none.</summary>
    public void Move(int partition, int from, int to) =>
        Change(partition, [.. _partitions[partition].Replicas.Select(id => id == from ? to : id)]);

    /// <summary>Makes one of the replicas the preferred leader.</summary>
    public void Lead(int partition, int broker) =>
        Change(partition, [broker, .. _partitions[partition].Replicas.Where(id => id != broker)]);

    /// <summary>Over how many racks a partition is spread.</summary>
    public int RacksCount(int partition) => RacksCount(_partitions[partition].Replicas);

    /// <summary>Over how many racks it would be after a move.</summary>
    public int RacksCountAfter(int partition, int from, int to) =>
        RacksCount(_partitions[partition].Replicas.Select(id => id == from ? to : id));

    /// <summary>Whether a broker may take a replica of another: it has none, and the partition stays spread over as
    /// many racks.</summary>
    public bool CanMove(int partition, BrokerLoad from, BrokerLoad to) =>
        !to.Held.Contains(partition)
        && (from.Rack == to.Rack || RacksCountAfter(partition, from.Id, to.Id) >= RacksCount(partition));

    private int RacksCount(IEnumerable<int> replicas) =>
        replicas.Select(id => _racks.GetValueOrDefault(id)).Distinct().Count();

    private void Change(int partition, IReadOnlyList<int> replicas)
    {
        var before = _partitions[partition];
        foreach (var broker in before.Replicas)
        {
            Find(broker)?.Remove(partition, before);
        }

        _partitions[partition] = before with { Replicas = replicas };
        foreach (var broker in replicas)
        {
            Find(broker)?.Add(partition, _partitions[partition]);
        }
    }
}
