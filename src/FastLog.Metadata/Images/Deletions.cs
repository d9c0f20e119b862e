using System.Collections.Immutable;

namespace FastLog.Metadata.Images;

/// <summary>The deleted topics that an image remembers: see UNDELETE.md. Immutable, and shared by successive images
/// until one of them changes.</summary>
public sealed class Deletions
{
    /// <summary>How many purged ids are remembered. Beyond that the oldest are forgotten.</summary>
    internal const int PurgedIdsMax = 10_000;

    private readonly ImmutableSortedDictionary<Guid, Deletion> _byId;
    private readonly ImmutableDictionary<Guid, Guid> _idsByHeir;

    private Deletions(
        ImmutableSortedDictionary<Guid, Deletion> byId,
        ImmutableDictionary<Guid, Guid> idsByHeir,
        ImmutableList<Guid> purgedIds) => (_byId, _idsByHeir, PurgedIds) = (byId, idsByHeir, purgedIds);

    public static Deletions None { get; } = new(ImmutableSortedDictionary<Guid, Deletion>.Empty, [], []);

    /// <summary>What nodes announce that keep deleted topics. No cluster has a level of it.</summary>
    public static SupportedFeature Feature { get; } = new("fastlog.undelete", 0, 1);

    public bool IsEmpty => _byId.IsEmpty;

    /// <summary>Those that were restored too.</summary>
    public IEnumerable<Deletion> All => _byId.Values;

    /// <summary>Those that are not restored, the oldest first.</summary>
    public IReadOnlyList<Deletion> Restorable =>
        field ??= [.. All.Where(one => one.Topic is not null).OrderBy(one => one.DeletedMs)];

    /// <summary>All of them by the names that they had.</summary>
    public ILookup<string, Deletion> ByName => field ??= All.ToLookup(one => one.Name, StringComparer.Ordinal);

    /// <summary>The ids that were last purged, the oldest first.</summary>
    internal ImmutableList<Guid> PurgedIds { get; }

    /// <summary>Whether a node with these features keeps deleted topics.</summary>
    public static bool AreKeptBy(IEnumerable<SupportedFeature> features) =>
        features.Any(feature => feature.Name == Feature.Name);

    /// <summary>Whether all nodes of a cluster can keep deleted topics.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="isVoter">Whether a controller is in the quorum. One that has left may stay registered.</param>
    public static bool AreKeptIn(MetadataImage image, Func<int, bool> isVoter) =>
        image.Brokers.ToArray().All(broker => AreKeptBy(broker.Features))
        && image.Controllers.All(one => !isVoter(one.Id) || AreKeptBy(one.Features));

    /// <summary>The deletion of a topic id; null if the topic exists, or is gone for good.</summary>
    public Deletion? Find(Guid topicId) => _byId.GetValueOrDefault(topicId);

    /// <summary>The id that a topic got at its last restore; its own if it has not been restored.</summary>
    public Guid LatestIdOf(Guid topicId) =>
        Find(topicId) is { Topic: null } restored ? LatestIdOf(restored.HeirId) : topicId;

    /// <summary>The deletions from which a topic was restored, the newest first.</summary>
    public IEnumerable<Deletion> Before(Guid topicId)
    {
        while (_idsByHeir.TryGetValue(topicId, out topicId))
        {
            yield return _byId[topicId];
        }
    }

    internal Deletions With(Deletion deletion) => new(
        _byId.SetItem(deletion.Id, deletion),
        deletion.Topic is null ? _idsByHeir.SetItem(deletion.HeirId, deletion.Id) : _idsByHeir,
        PurgedIds);

    /// <summary>A topic is gone for good, and with it all that it was restored from.</summary>
    internal Deletions Without(Guid topicId)
    {
        var ids = AllIdsOf(topicId);
        return ids.Any(_byId.ContainsKey) ? new(_byId.RemoveRange(ids), _idsByHeir.RemoveRange(ids), PurgedIds) : this;
    }

    /// <summary>The same, and its ids are remembered: a broker may hear of the purge only through a snapshot.</summary>
    internal Deletions AfterPurge(Guid topicId)
    {
        var (rest, ids) = (Without(topicId), PurgedIds.AddRange(AllIdsOf(topicId)));
        return new(rest._byId, rest._idsByHeir, ids.RemoveRange(0, Math.Max(0, ids.Count - PurgedIdsMax)));
    }

    /// <summary>A topic's id, and those that it had before its restores.</summary>
    internal Guid[] AllIdsOf(Guid topicId) => [topicId, .. Before(topicId).Select(one => one.Id)];

    /// <summary>A node has registered. One that does not keep deleted topics erases its logs and objects of them.
    /// </summary>
    internal Deletions AfterRegistration(IEnumerable<SupportedFeature> features) =>
        AreKeptBy(features) ? this : Restorable.Aggregate(this, (rest, one) => rest.Without(one.Id));
}
