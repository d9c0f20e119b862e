using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>The committed offsets of a group, or the start offsets of a share group.</summary>
internal sealed record GroupPositions(
    GroupListing Group, IReadOnlyDictionary<TopicAndPartition, OffsetAndMetadata> Offsets)
{
    private const string ShareType = "share";

    public string Id => Group.GroupId;

    public bool IsShare => Group.Type == ShareType;

    /// <summary>Reads them; with <paramref name="isStable"/> only when no open transaction holds newer ones.</summary>
    public static async Task<GroupPositions> ReadAsync(
        AdminClient admin, GroupListing group, bool isStable, CancellationToken cancellationToken)
    {
        var id = group.GroupId;
        var offsets = group.Type == ShareType
            ? (await admin.ListShareGroupOffsetsAsync(id, cancellationToken).ConfigureAwait(false))
                .ToDictionary(pair => pair.Key, pair => new OffsetAndMetadata(pair.Value.StartOffset))
            : isStable ? await admin.ListStableGroupOffsetsAsync(id, cancellationToken).ConfigureAwait(false)
            : (await admin.ListGroupOffsetsAsync([id], cancellationToken).ConfigureAwait(false))[id];
        return new GroupPositions(group, offsets);
    }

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
