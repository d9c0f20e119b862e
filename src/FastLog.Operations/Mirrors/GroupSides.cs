using FastLog.Client;

namespace FastLog.Operations.Mirrors;

/// <summary>The groups that both clusters of a mirror list, and which of them are compared.</summary>
/// <param name="Source">The source's groups.</param>
/// <param name="Here">This cluster's.</param>
/// <param name="Followed">Those that are read at the source: the ones that it lists, and the ones that were copied from
/// it. Only a coordinator's own answer proves that offsets are deleted.</param>
/// <param name="OnlyHere">Other groups that only this cluster lists, unless their members show them to be its own.
/// </param>
internal sealed record GroupSides(
    GroupDirectory Source, GroupDirectory Here, List<GroupListing> Followed, List<GroupListing> OnlyHere)
{
    private const string HiddenText =
        $"the source does not show {InternalTopics.ConsumerOffsets}, so the groups of a coordinator that is down may "
        + "be missed: allow Describe on that topic there";

    /// <summary>Says so if the source's list cannot be proven complete.</summary>
    public IEnumerable<Difference> Notices => Source.MayHideGaps ? [new(HiddenText, DifferenceKind.Notice)] : [];

    public static async Task<GroupSides> ListAsync(
        MirrorLink link,
        MirrorDescription mirror,
        IReadOnlyCollection<string> ignored,
        CancellationToken cancellationToken)
    {
        var source = await GroupDirectory.ListAsync(link.Source, cancellationToken).ConfigureAwait(false);
        var here = await GroupDirectory.ListAsync(link.Here, cancellationToken).ConfigureAwait(false);
        var copied = MirrorNotes.Groups.Of(mirror).Keys.Select(name => name.Split('/', 2)[^1]).ToHashSet();
        var unlisted = here.Groups.Where(group => IsCompared(group) && source.Find(group.GroupId) is null)
            .ToLookup(group => copied.Contains(group.GroupId));

        // A share group does not show whether it has ever had members.
        var onlyHere = unlisted[false].Where(group => source.Gaps.Count == 0
            && group is { State: "Empty" } and ({ ProtocolType: "" } or { Type: GroupPositions.ShareType }));
        return new(source, here, [.. source.Groups.Where(IsCompared), .. unlisted[true]], [.. onlyHere]);

        bool IsCompared(GroupListing group) => !ignored.Contains(group.GroupId);
    }
}
