using FastLog.Client;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Tiering.Objects;

namespace FastLog.Server.Commands.Restore;

/// <summary>Where a consumer group or a share group was in a partition of the lost cluster.</summary>
internal sealed record SavedPosition(string Group, TopicAndPartition Partition, long Offset, string Metadata = "")
{
    /// <summary>Where it goes on in the new cluster.</summary>
    public long RestoredOffset { get; set; }
}

/// <summary>Replays the records of a coordinator's partition, and keeps the positions in some topics. Pure.</summary>
internal sealed class SavedPositions(IReadOnlyList<TopicManifest> topics)
{
    private const short OffsetCommitTypeMax = 1;
    private const short ShareSnapshotType = 0;
    private const short ShareUpdateType = 1;

    private readonly ILookup<Guid?, TopicManifest> _byId = topics.ToLookup(topic => topic.Id);
    private readonly ILookup<string, TopicManifest> _byName = topics.ToLookup(topic => topic.Name);
    private readonly Dictionary<(string, TopicAndPartition), SavedPosition> _positions = [];

    /// <summary>The positions so far.</summary>
    public IEnumerable<SavedPosition> All => _positions.Values.Where(position => position.Offset >= 0);

    /// <summary>Takes a record of <c>__consumer_offsets</c>.</summary>
    public void ReplayOffsets(ConsumedRecord record)
    {
        if (VersionPrefixed.ReadVersion(record.Key!.Value.Span) is < 0 or > OffsetCommitTypeMax)
        {
            return;
        }

        var (key, value) = (Read<OffsetCommitKey>(record.Key)!, Read<OffsetCommitValue>(record.Value));
        if (_byName[key.Topic].FirstOrDefault() is { } topic)
        {
            // An offset with another id is of an earlier topic of that name.
            var offset = value is not null && (value.TopicId == topic.Id || value.TopicId == Guid.Empty)
                ? value.Offset
                : -1;
            Set(new(key.Group, new(topic.Name, key.Partition), offset, value?.Metadata ?? ""));
        }
    }

    /// <summary>Takes a record of <c>__share_group_state</c>.</summary>
    public void ReplayShareState(ConsumedRecord record)
    {
        var type = VersionPrefixed.ReadVersion(record.Key!.Value.Span);
        if (type == ShareSnapshotType && Read<ShareSnapshotKey>(record.Key) is { } key
            && _byId[key.TopicId].FirstOrDefault() is { } topic)
        {
            var offset = Read<ShareSnapshotValue>(record.Value)?.StartOffset ?? -1;
            Set(new(key.GroupId, new(topic.Name, key.Partition), offset));
        }
        else if (type == ShareUpdateType && Read<ShareUpdateKey>(record.Key) is { } update
            && _byId[update.TopicId].FirstOrDefault() is { } updated
            && _positions.TryGetValue((update.GroupId, new(updated.Name, update.Partition)), out var known)
            && Read<ShareUpdateValue>(record.Value) is { } value)
        {
            Set(known with { Offset = Math.Max(known.Offset, value.StartOffset) });
        }
    }

    private static T? Read<T>(ReadOnlyMemory<byte>? bytes)
        where T : class, IMessageStruct, new()
    {
        if (bytes is null)
        {
            return null;
        }

        var message = new T();
        try
        {
            VersionPrefixed.Decode(message, bytes.Value);
            return message;
        }
        catch (ProtocolException e)
        {
            throw new InvalidDataException($"a saved {typeof(T).Name} cannot be read: {e.Message}", e);
        }
    }

    private void Set(SavedPosition position) => _positions[(position.Group, position.Partition)] = position;
}
