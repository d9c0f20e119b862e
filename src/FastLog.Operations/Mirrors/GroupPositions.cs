using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>The committed offsets of a group, or the start offsets of a share group.</summary>
internal sealed record GroupPositions(
    GroupListing Group, IReadOnlyDictionary<TopicAndPartition, OffsetAndMetadata> Offsets)
{
    public const string ShareType = "share";

    public string Id => Group.GroupId;

    public bool IsShare => Group.Type == ShareType;

    /// <summary>The partitions that a share group knows, and has no start offset in yet.</summary>
    public IReadOnlyList<TopicAndPartition> Unbegun { get; private init; } = [];

    /// <summary>A group without offsets.</summary>
    public static GroupPositions None(GroupListing group) =>
        new(group, new Dictionary<TopicAndPartition, OffsetAndMetadata>());

    /// <summary>Reads them.</summary>
    public static async Task<GroupPositions> ReadAsync(
        AdminClient admin, GroupListing group, CancellationToken cancellationToken)
    {
        var id = group.GroupId;
        if (group.Type != ShareType)
        {
            return new(group, (await admin.ListGroupOffsetsAsync([id], cancellationToken).ConfigureAwait(false))[id]);
        }

        var begun = (await admin.ListSharePartitionsAsync(id, cancellationToken).ConfigureAwait(false))
            .ToLookup(pair => pair.Value.StartOffset >= 0);
        var starts = begun[true].ToDictionary(pair => pair.Key, pair => new OffsetAndMetadata(pair.Value.StartOffset));
        return new(group, starts) { Unbegun = [.. begun[false].Select(pair => pair.Key)] };
    }

    /// <summary>Only those in some topics.</summary>
    public GroupPositions In(Func<string, bool> isWanted) =>
        this with { Offsets = Offsets.Where(pair => isWanted(pair.Key.Topic)).ToDictionary() };

    /// <summary>Takes these offsets from a group without members.</summary>
    public Task DeleteAsync(AdminClient admin, CancellationToken cancellationToken) => IsShare
        ? admin.DeleteShareGroupOffsetsAsync(Id, Offsets.Keys.Select(one => one.Topic).ToHashSet(), cancellationToken)
        : admin.DeleteGroupOffsetsAsync(Id, [.. Offsets.Keys], cancellationToken);

    public OffsetAndMetadata? Find(TopicAndPartition partition) =>
        Offsets.TryGetValue(partition, out var offset) ? offset : null;

    /// <summary>Gives the group these offsets; false if it has members, which are left alone.</summary>
    public async Task<bool> TryWriteAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        try
        {
            var starts = Offsets.Select(pair => (pair.Key, pair.Value.Offset));
            var writing = Offsets.Count == 0 ? Task.CompletedTask
                : !IsShare ? admin.AlterGroupOffsetsAsync(Id, Offsets, cancellationToken)
                : admin.AlterShareGroupOffsetsAsync(Id, starts.ToDictionary(), cancellationToken);
            await writing.ConfigureAwait(false);
            return true;
        }
        catch (KafkaException e) when (
            e.ErrorCode is ErrorCode.UnknownMemberId or ErrorCode.RebalanceInProgress or ErrorCode.NonEmptyGroup)
        {
            return false;
        }
    }
}
