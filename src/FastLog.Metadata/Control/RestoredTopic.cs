using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Storage;

namespace FastLog.Metadata.Control;

/// <summary>What a new topic takes over from a topic of a cluster that was lost.</summary>
/// <param name="FolderId">The folder of the object store that holds its records.</param>
/// <param name="LeaderEpoch">The first leader epoch of its partitions, above every epoch in that folder.</param>
/// <param name="NextProducerId">Above every producer id in that folder.</param>
/// <param name="Logs">What each partition has there.</param>
public sealed record RestoredTopic(Guid FolderId, int LeaderEpoch, long NextProducerId, IReadOnlyList<RemoteLog> Logs)
{
    /// <summary>How far above the epochs in the folder a restore begins. The lost cluster went on after its last
    /// upload, and clients remember its epochs.</summary>
    public const int LeaderEpochMargin = 1000;

    private const short Version = 0;

    /// <summary>The folder's name, if it is not the topic's: a deleted topic keeps its folder under a new name.
    /// </summary>
    public string? FolderName { get; init; }

    /// <summary>Reads the field of a request.</summary>
    /// <param name="topic">The topic's name.</param>
    /// <param name="bytes">The field.</param>
    /// <exception cref="ProtocolException">It is malformed, or its segments make no logs.</exception>
    public static RestoredTopic Decode(string topic, ReadOnlyMemory<byte> bytes)
    {
        Require(
            VersionPrefixed.ReadVersion(bytes.Span) == Version,
            "the restore data has a version that this release does not support");
        var data = new RestoredTopicData();
        VersionPrefixed.Decode(data, bytes);
        Require(
            data.PartitionsCount is > 0 and <= ControllerState.PartitionsPerRequestMax,
            "its number of partitions is out of range");
        Require(data.FolderName is null || TopicNames.Check(data.FolderName) is null, "its folder's name is invalid");
        var empty = new RemoteLog(new RemoteFolder(data.FolderId, data.FolderName ?? topic));
        var logs = Enumerable.Repeat(empty, data.PartitionsCount).ToArray();
        foreach (var change in data.Changes)
        {
            var record = MetadataCodec.Decode(change.Record) as RemoteLogRecord;
            Require(
                record is not null && (uint)record.PartitionIndex < logs.Length,
                "the restore data has a record that belongs to none of the topic's partitions");
            var (log, segments) = (logs[record!.PartitionIndex], RemoteRecords.SegmentsOf(record));
            Require(log.CanAppend(segments), "the offsets of its segments are not contiguous");
            logs[record.PartitionIndex] = log
                .Append(segments, record.Epochs.Select(entry => new EpochEntry(entry.Epoch, entry.StartOffset)))
                .StartAt(record.StartOffset);
        }

        return new RestoredTopic(data.FolderId, data.LeaderEpoch, data.NextProducerId, logs)
        {
            FolderName = data.FolderName,
        };
    }

    /// <summary>The field of a request.</summary>
    public byte[] Encode()
    {
        var data = new RestoredTopicData
        {
            FolderId = FolderId,
            FolderName = FolderName,
            PartitionsCount = Logs.Count,
            LeaderEpoch = LeaderEpoch,
            NextProducerId = NextProducerId,
        };
        foreach (var value in MetadataCodec.Encode([.. ToRecords(Guid.Empty)]))
        {
            data.Changes.Add().Record = value;
        }

        return VersionPrefixed.ToArray(data, Version);
    }

    internal IEnumerable<MetadataRecord> ToRecords(Guid topicId) => Logs
        .Select(log => log with { Folder = new RemoteFolder(FolderId, log.Folder.Name) })
        .SelectMany((log, partition) => log.EndOffset == 0 ? [] : RemoteRecords.Of(topicId, partition, log))
        .Select(RecordVersions.Versioned);

    private static void Require(bool isSo, string otherwise)
    {
        if (!isSo)
        {
            throw new ProtocolException(otherwise);
        }
    }
}
