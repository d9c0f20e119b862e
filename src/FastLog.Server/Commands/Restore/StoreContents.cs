using FastLog.Metadata.Images;
using FastLog.Tiering.Restore;

namespace FastLog.Server.Commands.Restore;

/// <summary>The top of an object store.</summary>
/// <param name="Clusters">The clusters that have described themselves there, the one that ran last first.</param>
/// <param name="TopicFolders">All other folders.</param>
internal sealed record StoreContents(IReadOnlyList<FoundCluster> Clusters, IReadOnlyList<RemoteFolder> TopicFolders)
{
    /// <summary>Above the producer ids of every cluster: one that was restored has written to its ancestor's folders.
    /// </summary>
    public long NextProducerId => Clusters.Max(cluster => cluster.Manifest?.NextProducerId) ?? 0;

    /// <summary>Reads it.</summary>
    public static async Task<StoreContents> ReadAsync(StoreSurvey survey, CancellationToken cancellationToken)
    {
        var folders = (await survey.FindFoldersAsync(cancellationToken).ConfigureAwait(false))
            .ToLookup(folder => folder.Name == InternalTopics.ClusterMetadata);
        List<FoundCluster> clusters = [];
        foreach (var folder in folders[true])
        {
            clusters.Add(await survey.ReadClusterAsync(folder, cancellationToken).ConfigureAwait(false));
        }

        return new([.. clusters.OrderByDescending(cluster => cluster.Manifest?.TimeMs)], [.. folders[false]]);
    }

    /// <summary>The cluster that is meant; its manifest is readable.</summary>
    /// <param name="id">Its folder's id or its cluster id; null for the only one.</param>
    /// <param name="url">Names the store in messages.</param>
    /// <exception cref="InvalidDataException">There is none or several, or its manifest cannot be read.</exception>
    public FoundCluster Choose(string? id, string url)
    {
        var meant = Clusters.Where(one => id is null || id == $"{one.Id:N}" || id == one.Manifest?.ClusterId).ToList();
        if (meant is [var only])
        {
            return only.Problem is null ? only : throw new InvalidDataException(only.Problem);
        }

        if (Clusters.Count == 0)
        {
            throw new InvalidDataException($"{url} holds no manifest of a cluster");
        }

        using var table = new StringWriter();
        RestoreOutput.Write(ClusterList.Of(this), table);
        throw new InvalidDataException(
            $"{url} knows of {(meant.Count == 0 ? $"no cluster {id}" : "several clusters")}: choose one with --from ID"
            + $"{Environment.NewLine}{table}".TrimEnd());
    }

    /// <summary>The other clusters that have used one of a cluster's folders, before or after a restore.</summary>
    public IEnumerable<FoundCluster> RelativesOf(FoundCluster cluster)
    {
        return Clusters.Where(other => other.Id != cluster.Id && FoldersOf(other).Intersect(FoldersOf(cluster)).Any());

        static IEnumerable<Guid> FoldersOf(FoundCluster one) =>
            (one.Manifest?.FindRestorable() ?? []).Select(topic => topic.FolderId).OfType<Guid>();
    }

    /// <summary>Folders that no cluster's manifest names.</summary>
    public IEnumerable<RemoteFolder> Unnamed() => TopicFolders.ExceptBy(
        Clusters.SelectMany(cluster => cluster.Manifest?.FindRestorable() ?? []).Select(topic => topic.FolderId),
        folder => folder.Id);
}
