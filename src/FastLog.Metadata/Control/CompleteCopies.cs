using FastLog.Metadata.Images;
using FastLog.Protocol.Messages;
using FastLog.Storage;

namespace FastLog.Metadata.Control;

/// <summary>What a broker reports of a log that it keeps of a deleted topic.</summary>
public sealed record ReportedCopy(int BrokerId, long BrokerEpoch, DescribeDeletedTopicsResponse.CopyData Log)
{
    internal LogEnd End => new(Log.LastEpoch, Log.EndOffset);
}

/// <summary>Which copies of a deleted topic have all its committed records. Pure.</summary>
public sealed class CompleteCopies
{
    private const int NamedPartitionsMax = 5;

    /// <summary>Judges the copies that the brokers have reported of a topic.</summary>
    public CompleteCopies(MetadataImage image, TopicImage topic, IEnumerable<ReportedCopy> copies)
    {
        var byIndex = copies.ToLookup(copy => copy.Log.PartitionIndex);
        ByPartition = [.. topic.Partitions.ToArray().Select((partition, index) => Choose(partition, byIndex[index]))];
        var lacking = Enumerable.Range(0, topic.PartitionsCount).Where(index => ByPartition[index] is []).ToList();
        if (lacking is [var first, ..])
        {
            var more = lacking.Count > NamedPartitionsMax ? $" and {lacking.Count - NamedPartitionsMax} more" : "";
            var down = topic.Partitions[first].PossibleLeaders
                .Where(id => image.FindBroker(id) is { IsActive: false }).Order().ToList();
            Problem = "no running broker has a complete replica of "
                + string.Join(", ", lacking.Take(NamedPartitionsMax).Select(index => $"{topic.Name}-{index}"))
                + more
                + (down is [] ? "" : $"; start broker {string.Join(" and ", down)}, which may have one");
        }
    }

    /// <summary>The complete copies of each partition, the longest first.</summary>
    public IReadOnlyList<ReportedCopy[]> ByPartition { get; }

    /// <summary>Names the partitions that have none; null when the topic can be restored.</summary>
    public string? Problem { get; }

    private static ReportedCopy[] Choose(PartitionImage partition, IEnumerable<ReportedCopy> copies)
    {
        var holders = partition.PossibleLeaders.ToList();

        // A crash in a move between disks leaves a broker with two.
        var held = copies.Where(copy => holders.Contains(copy.BrokerId))
            .OrderByDescending(copy => (copy.End.Epoch, copy.End.Offset, copy.BrokerId == partition.Leader))
            .DistinctBy(copy => copy.BrokerId)
            .ToList();
        if (held is not [var longest, ..])
        {
            return [];
        }

        // A replica that was left behind may tell of records that an unclean election has given up since.
        var committedEnd = (partition.UncleanEpoch < 0 ? copies : held).Max(copy => copy.Log.HighWatermark);
        var isProven = held.Count == holders.Count
            || held.Exists(copy => TrustOf(copy) == CopyTrust.Certain)
            || held.Count(copy => TrustOf(copy) == CopyTrust.Recovered) > 1;
        return isProven && longest.End.Offset >= committedEnd && !longest.End.IsBelow(partition.Succession.Floor)
            ? [.. held.Where(copy => copy.End == longest.End
                || (TrustOf(copy) == CopyTrust.Certain && copy.End.Offset >= committedEnd))]
            : [];

        CopyTrust TrustOf(ReportedCopy copy) => (CopyTrust)Math.Min(
            copy.Log.Trust,
            (sbyte)(!partition.Succession.Doubted.Contains(copy.BrokerId) ? CopyTrust.Certain
                : partition.Succession.Unsynced.Contains(copy.BrokerId) ? CopyTrust.Unproven
                : CopyTrust.Recovered));
    }
}
