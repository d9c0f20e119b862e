using FastLog.Client;
using FastLog.Operations.Presence;

namespace FastLog.WebConsole.Views;

/// <summary>What a roll call knows against the metadata of partitions; asks nobody.</summary>
/// <param name="SilentIds">The brokers that are gone, although the metadata says that they serve.</param>
/// <param name="IsStale">Whether no controller keeps the metadata up to date.</param>
internal sealed record Doubt(IReadOnlyList<int> SilentIds, bool IsStale)
{
    public static Doubt Of(Attendance attendance) =>
        new(attendance.BrokersThatAre(BrokerStatus.Silent), attendance.IsStale);

    /// <summary>Whether it is offline without the metadata saying so.</summary>
    public bool IsUnanswered(PartitionMetadata partition) => SilentIds.Contains(partition.LeaderId);

    /// <summary>Whether it is under-replicated without the metadata saying so.</summary>
    public bool IsUnconfirmed(PartitionMetadata partition) =>
        partition.Isr.Count >= partition.Replicas.Count && SilentIds.Any(partition.Isr.Contains);
}
