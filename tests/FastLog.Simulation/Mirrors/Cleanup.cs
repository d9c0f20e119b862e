using FastLog.Simulation.Machines;
using FastLog.Storage;

namespace FastLog.Simulation.Mirrors;

/// <summary>What becomes of old records of the transactional topic, at both sites.</summary>
internal sealed class Cleanup
{
    private readonly Dictionary<TopicPartition, long> _keptFrom = [];
    private readonly SimulatedWorld _world;
    private readonly bool _compacts;

    public Cleanup(SimulatedWorld world)
    {
        _world = world;
        (Deletes, _compacts) = world.Pick([(false, false), (true, false), (false, true)]);
    }

    public bool Deletes { get; }

    /// <summary>No key comes twice, so compaction removes only what was aborted.</summary>
    public bool Compacts(string topic) => _compacts && topic == Site.TransactionalTopic;

    public bool KeepsAll(string topic) => topic != Site.TransactionalTopic || !(Deletes || _compacts);

    public IEnumerable<KeyValuePair<string, string?>> ConfigsOf(string topic)
    {
        if (Compacts(topic))
        {
            yield return new("cleanup.policy", "compact");
            yield return new("min.cleanable.dirty.ratio", "0.01");
            yield return new("segment.bytes", "400");

            // Simulated files date from 1970, and a mirror stops when it seems to have stood still for longer.
            yield return new("delete.retention.ms", $"{2 * ManualClock.StartMs}");
        }
    }

    /// <summary>The offset from which nobody has asked to delete anything.</summary>
    public long KeptFrom(TopicPartition partition) => _keptFrom.GetValueOrDefault(partition);

    public void DeleteSome(Site site)
    {
        foreach (var partition in Site.PartitionsOf(Site.TransactionalTopic).Where(_ => Deletes && _world.Happens(0.3)))
        {
            foreach (var (broker, replica) in site.ReplicasOf(partition))
            {
                var offset = Math.Max(0, replica.HighWatermark - _world.Random.Next(10));
                if (replica.Replica.Leading is { } leader && !broker.IsPaused)
                {
                    _world.History.Note($"broker {broker} deletes {partition} before {offset}");
                    _keptFrom[partition] = Math.Max(KeptFrom(partition), offset);
                    broker.Begin(() => leader.DeleteRecordsAsync(offset));
                }
            }
        }
    }
}
