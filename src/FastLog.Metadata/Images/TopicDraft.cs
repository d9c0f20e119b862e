using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Metadata.Images;

/// <summary>A topic while records are applied to it. Copies from the image once, however many records touch
/// it.</summary>
internal sealed class TopicDraft
{
    private readonly List<PartitionImage> _partitions;
    private Dictionary<string, string>? _changedOverrides;
    private IReadOnlyDictionary<string, string> _overrides;
    private bool _hasDefaultFactor;
    private bool _hasDefaultMinimum;

    public TopicDraft(TopicRecord record)
    {
        Name = record.Name;
        Id = record.TopicId;
        (_hasDefaultFactor, _hasDefaultMinimum) = (record.HasDefaultFactor, record.HasDefaultMinimum);
        _partitions = [];
        _overrides = TopicImage.NoOverrides;
    }

    public TopicDraft(TopicImage image)
    {
        Name = image.Name;
        Id = image.Id;
        _partitions = [.. image.Partitions];
        _overrides = image.Overrides;
        (_hasDefaultFactor, _hasDefaultMinimum) = (image.HasDefaultFactor, image.HasDefaultMinimum);
        Remote = image.Remote;
        Mirror = image.Mirror;
    }

    public string Name { get; }

    public Guid Id { get; }

    public RemoteTopic? Remote { get; set; }

    public TopicMirror? Mirror { get; set; }

    public void Apply(PartitionRecord record)
    {
        var partition = PartitionRecords.ToImage(record);
        if (record.PartitionId == _partitions.Count)
        {
            _partitions.Add(partition);
            return;
        }
        // A snapshot may repeat a partition; one that leaves a gap can come from no controller.
        Invariant.Check(
            record.PartitionId >= 0 && record.PartitionId < _partitions.Count, "partitions are created in order");
        _partitions[record.PartitionId] = partition;
    }

    /// <returns>The brokers that are no replicas any more.</returns>
    public IEnumerable<int> Apply(PartitionChangeRecord record, Func<int, bool> isRegistered)
    {
        Invariant.Check(
            record.PartitionId >= 0 && record.PartitionId < _partitions.Count, "a changed partition exists");
        var before = _partitions[record.PartitionId];
        var after = _partitions[record.PartitionId] = PartitionRecords.Change(before, record);
        if (_hasDefaultFactor && (record.Replicas ?? record.RemovingReplicas) is not null)
        {
            // Whoever takes replicas away, or cancels their copying, has chosen a number. Those of unregistered brokers
            // count last: to put one replica in the place of two of them is to add one.
            _hasDefaultFactor = CountsOf(after).CompareTo(CountsOf(before)) >= 0;
        }

        return record.Replicas is null ? [] : before.Replicas.Except(record.Replicas);

        (int Registered, int All) CountsOf(PartitionImage partition) =>
            (partition.TargetReplicas.Count(isRegistered), partition.TargetReplicasCount);
    }

    public void Apply(ConfigRecord record)
    {
        _hasDefaultMinimum = record.Name == ReplicaKeys.Minimum ? record.IsDefault : _hasDefaultMinimum;
        _changedOverrides ??= new Dictionary<string, string>(_overrides, StringComparer.Ordinal);
        _overrides = _changedOverrides;
        if (record.Value is { } value)
        {
            _changedOverrides[record.Name] = value;
        }
        else
        {
            _changedOverrides.Remove(record.Name);
        }
    }

    /// <summary>Nobody may lead any more but who is in sync.</summary>
    public void ClearEligibleLeaders()
    {
        for (var i = 0; i < _partitions.Count; i++)
        {
            if (_partitions[i].EligibleLeaderReplicas.Length + _partitions[i].LastKnownElr.Length > 0)
            {
                // The succession does not hang on min.insync.replicas, and stays.
                var cleared = new PartitionChangeRecord { EligibleLeaderReplicas = [], LastKnownElr = [] };
                PartitionRecords.SetSuccession(cleared, _partitions[i].Succession);
                _partitions[i] = PartitionRecords.Change(_partitions[i], cleared);
            }
        }
    }

    public TopicImage ToImage() =>
        new(Name, Id, [.. _partitions], _overrides.Count == 0 ? TopicImage.NoOverrides : _overrides)
        {
            HasDefaultFactor = _hasDefaultFactor,
            HasDefaultMinimum = _hasDefaultMinimum,
            Remote = Remote,
            Mirror = Mirror,
        };
}
