using FastLog.Protocol;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Replication.Repair;

/// <summary>Offsets that are wrong in a replica of this broker, and stay so for now.</summary>
/// <param name="Partition">Topic and number.</param>
/// <param name="FirstOffset">The first of them.</param>
/// <param name="EndOffset">The one behind the last.</param>
/// <param name="State">Why they stay so.</param>
/// <param name="Brokers">Who may have a whole copy and does not give it now, or whose records differ.</param>
public sealed record DamageReport(
    TopicPartition Partition, long FirstOffset, long EndOffset, DamageState State, IReadOnlyList<int> Brokers)
{
    /// <summary>What unsynced partitions went on without, as the metadata names it.</summary>
    internal static IEnumerable<DamageReport> OfLostEnds(IEnumerable<Replica> replicas)
    {
        foreach (var replica in replicas)
        {
            if (replica.Image.Lost is { } lost)
            {
                yield return new(replica.Log.Partition, lost.FirstOffset, lost.EndOffset, DamageState.Lost, []);
            }
        }
    }
}
