using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Storage;

namespace FastLog.Metadata.Images;

/// <summary>Turns the records of tiered storage into images, and images into records.</summary>
public static class RemoteRecords
{
    private const int SegmentsPerRecordMax = 1000;

    /// <summary>The record that gives a folder a state.</summary>
    public static RemoteFolderRecord Of(RemoteFolder folder, Guid topicId, RemoteFolderState state) =>
        new() { FolderId = folder.Id, Name = folder.Name, TopicId = topicId, State = (sbyte)state };

    /// <summary>The record that adds segments to a partition, or raises its start.</summary>
    public static RemoteLogRecord Of(
        Guid topicId,
        RemoteFolder folder,
        int partition,
        long startOffset,
        IEnumerable<RemoteSegment> segments,
        IEnumerable<EpochEntry> epochs)
    {
        var record = new RemoteLogRecord
        {
            TopicId = topicId,
            FolderId = folder.Id,
            PartitionIndex = partition,
            StartOffset = startOffset,
        };
        foreach (var segment in segments)
        {
            var data = record.Segments.Add();
            (data.Id, data.FirstOffset, data.EndOffset, data.SizeInBytes, data.MaxTimestampMs, data.LeaderEpoch) =
                segment;
        }

        foreach (var entry in epochs)
        {
            var data = record.Epochs.Add();
            (data.Epoch, data.StartOffset) = entry;
        }

        return record;
    }

    /// <summary>Has a record put segments in place of a partition's gaps, also of those that it adds.</summary>
    public static RemoteLogRecord WithFillings(this RemoteLogRecord record, IEnumerable<RemoteSegment> segments)
    {
        foreach (var segment in segments)
        {
            var data = record.Fillings.Add();
            (data.Id, data.FirstOffset, data.EndOffset, data.SizeInBytes, data.MaxTimestampMs, data.LeaderEpoch) =
                segment;
        }

        return record;
    }

    /// <summary>Has a record say which leader epoch the offset before its start belongs to.</summary>
    public static RemoteLogRecord WithDeletedEpoch(this RemoteLogRecord record, int epoch)
    {
        record.DeletedEpoch = epoch;
        return record;
    }

    /// <summary>The records that make a partition's remote log again.</summary>
    public static IEnumerable<RemoteLogRecord> Of(Guid topicId, int partition, RemoteLog log) => log.Segments
        .Chunk(SegmentsPerRecordMax)
        .DefaultIfEmpty([])
        .Select((run, index) => Of(topicId, log.Folder, partition, log.StartOffset, run, index == 0 ? log.Epochs : [])
            .WithDeletedEpoch(log.DeletedEpoch));

    /// <summary>What a snapshot says of tiered storage, behind its topics.</summary>
    internal static IEnumerable<IMetadataRecord> Of(MetadataImage image)
    {
        if (image.ClusterFolder is { } own)
        {
            yield return Of(own, Guid.Empty, RemoteFolderState.InUse);
        }

        foreach (var folder in image.RetiredFolders)
        {
            yield return Of(folder, Guid.Empty, RemoteFolderState.Retired);
        }

        foreach (var record in image.Topics.SelectMany(topic => Of(topic)))
        {
            yield return record;
        }
    }

    /// <summary>The records that give a topic its folder and its segments again.</summary>
    internal static IEnumerable<IMetadataRecord> Of(TopicImage topic) => topic.Remote is not { } remote ? [] :
    [
        Of(remote.Folder, topic.Id, RemoteFolderState.InUse),
        .. remote.Logs.SelectMany(pair => Of(topic.Id, pair.Key, pair.Value)),
    ];

    public static RemoteSegment[] SegmentsOf(RemoteLogRecord record) =>
    [
        .. record.Segments.Select(data => new RemoteSegment(
            data.Id, data.FirstOffset, data.EndOffset, data.SizeInBytes, data.MaxTimestampMs, data.LeaderEpoch)),
    ];

    internal static RemoteTopic Apply(RemoteTopic? topic, RemoteLogRecord record)
    {
        Invariant.Check(topic?.Folder.Id == record.FolderId, "segments lie in their topic's folder");
        var (log, segments) = (topic!.LogOf(record.PartitionIndex), SegmentsOf(record));
        Invariant.Check(log.CanAppend(segments), "remote segments follow each other");
        var epochs = record.Epochs.Select(data => new EpochEntry(data.Epoch, data.StartOffset)).ToList();
        var fillings = record.Fillings.Select(data => new RemoteSegment(
            data.Id, data.FirstOffset, data.EndOffset, data.SizeInBytes, data.MaxTimestampMs, data.LeaderEpoch));
        log = log.Append(segments, epochs).Fill(fillings, epochs).StartAt(record.StartOffset, record.DeletedEpoch);
        return topic with { Logs = topic.Logs.SetItem(record.PartitionIndex, log) };
    }
}
