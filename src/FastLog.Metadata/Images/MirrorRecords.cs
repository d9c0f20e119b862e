using System.Collections.Immutable;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Metadata.Images;

/// <summary>The records about mirrors, in both directions: to images and from them.</summary>
internal static class MirrorRecords
{
    /// <summary>All that a snapshot holds of mirrors.</summary>
    public static IEnumerable<IMetadataRecord> Of(MetadataImage image)
    {
        foreach (var mirror in image.Mirrors.Values)
        {
            yield return Of(mirror);
            foreach (var (name, value) in mirror.Notes)
            {
                yield return new MirrorNoteRecord { MirrorId = mirror.Id, Name = name, Value = value };
            }
        }

        foreach (var record in image.Topics.SelectMany(Of))
        {
            yield return record;
        }
    }

    /// <summary>Where a topic is copied from, or was; nothing for most topics.</summary>
    public static IEnumerable<IMetadataRecord> Of(TopicImage topic) => topic.Mirror is { } mirror
        ? [Of(topic.Id, mirror), .. mirror.Recorded.Select(partition => Of(topic.Id, partition.Key, partition.Value))]
        : [];

    public static MirrorRecord Of(MirrorImage mirror) => new()
    {
        MirrorId = mirror.Id,
        Name = mirror.Name,
        BootstrapServers = mirror.BootstrapServers,
        SourceClusterId = mirror.SourceClusterId,
        Properties =
            { mirror.Properties.Select(one => new MirrorRecord.PropertyData { Name = one.Key, Value = one.Value }) },
        BytesPerSecond = mirror.BytesPerSecond,
        IsPaused = mirror.IsPaused,
    };

    public static MirrorTopicRecord Of(Guid topicId, TopicMirror topic) => new()
    {
        TopicId = topicId,
        MirrorId = topic.MirrorId,
        SourceClusterId = topic.SourceClusterId,
        SourceTopicId = topic.SourceTopicId,
        EarlierId = topic.EarlierId,
        SwitchedCount = topic.SwitchedCount,
        SwitchedMs = topic.SwitchedMs,
    };

    public static MirrorPartitionRecord Of(Guid topicId, int index, PartitionMirror partition) => new()
    {
        TopicId = topicId,
        PartitionIndex = index,
        CutOffset = partition.CutOffset,
        CutEpoch = partition.CutEpoch,
        SourceEpoch = partition.SourceEpoch,
        Fault = partition.Fault,
        SwitchOffset = partition.SwitchOffset,
        SwitchEpoch = partition.SwitchEpoch,
        Aborted =
        {
            partition.Aborted.Select(one =>
                new MirrorPartitionRecord.AbortedData { ProducerId = one.ProducerId, FirstOffset = one.FirstOffset }),
        },
        OpenEpoch = partition.OpenEpoch,
        MarkOffset = partition.Mark?.Offset ?? -1,
        MarkMs = partition.Mark?.UnixMs ?? 0,
    };

    public static MirrorImage Apply(MirrorImage? before, MirrorRecord record) =>
        new(record.MirrorId, record.Name, record.BootstrapServers, record.SourceClusterId)
        {
            Properties = record.Properties
                .ToImmutableSortedDictionary(one => one.Name, one => one.Value, StringComparer.Ordinal),
            BytesPerSecond = record.BytesPerSecond,
            IsPaused = record.IsPaused,
            Notes = before?.Notes ?? MirrorImage.NoValues,
        };

    public static MirrorImage Apply(MirrorImage? before, MirrorNoteRecord note)
    {
        Invariant.Check(before is not null, "a note has its mirror");
        return before with
        {
            Notes = note.Value is null ? before.Notes.Remove(note.Name) : before.Notes.SetItem(note.Name, note.Value),
        };
    }

    public static TopicMirror Apply(TopicMirror? before, MirrorTopicRecord record) =>
        before is not null && record.SwitchedCount > 0
            ? before with { SwitchedCount = record.SwitchedCount, SwitchedMs = record.SwitchedMs }
            : new(record.MirrorId, record.SourceClusterId, record.SourceTopicId)
            {
                EarlierId = record.EarlierId,
                SwitchedCount = record.SwitchedCount,
                SwitchedMs = record.SwitchedMs,
            };

    public static TopicMirror Apply(TopicMirror? before, MirrorPartitionRecord record)
    {
        Invariant.Check(before is not null, "a mirrored partition has a mirrored topic");
        return before.With(record.PartitionIndex, new()
        {
            CutOffset = record.CutOffset,
            CutEpoch = record.CutEpoch,
            SourceEpoch = record.SourceEpoch,
            Fault = record.Fault,
            SwitchOffset = record.SwitchOffset,
            SwitchEpoch = record.SwitchEpoch,
            Aborted = [.. record.Aborted.Select(one => (one.ProducerId, one.FirstOffset))],
            OpenEpoch = record.OpenEpoch,
            Mark = record.MarkOffset < 0 ? null : new(record.MarkOffset, record.MarkMs),
        });
    }
}
