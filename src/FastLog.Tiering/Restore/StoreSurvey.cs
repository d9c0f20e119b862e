using System.Globalization;
using FastLog.Metadata.Images;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Stores;

namespace FastLog.Tiering.Restore;

/// <summary>What a topic's folder holds.</summary>
/// <param name="Partitions">The log of each partition.</param>
/// <param name="LeaderEpochMax">The highest leader epoch that has left anything there.</param>
/// <param name="Faults">The objects that are missing or damaged where offsets are left out.</param>
public sealed record FoundTopic(
    IReadOnlyList<SegmentChain> Partitions, int LeaderEpochMax, IReadOnlyList<string> Faults);

/// <summary>Finds out what a store holds without any metadata. It only reads, and tries again when the store fails.
/// </summary>
/// <param name="store">The store.</param>
/// <param name="firstPause">How long it waits after a first failure; later pauses are longer.</param>
public sealed class StoreSurvey(IObjectStore store, TimeSpan firstPause)
{
    private const int PartitionsAtOnce = 8;
    private const int IdLength = 32;
    private const int PartitionsMax = 1_000_000;

    private long _manifestsCount;

    /// <summary>How many manifests of segments it has read.</summary>
    public long ManifestsCount => Interlocked.Read(ref _manifestsCount);

    /// <summary>The store, asked again when it fails.</summary>
    public IObjectStore Store { get; } = new RetryingStore(store, firstPause);

    /// <summary>The folders that hold anything.</summary>
    public async Task<IReadOnlyList<RemoteFolder>> FindFoldersAsync(CancellationToken cancellation)
    {
        var folders = new List<RemoteFolder>();
        string? after = null;
        while (await Store.ListAsync("", after, cancellation).ConfigureAwait(false) is [.., var last] page)
        {
            folders.AddRange(page.Select(FolderOf).OfType<RemoteFolder>().Distinct());
            // The character behind the slash: the next page begins behind all of this folder.
            after = last.IndexOf('/', StringComparison.Ordinal) is >= 0 and var slash ? last[..slash] + '0' : last;
        }

        return folders;
    }

    /// <summary>Reads the newest manifest in a cluster's folder.</summary>
    public Task<FoundCluster> ReadClusterAsync(RemoteFolder folder, CancellationToken cancellation) =>
        FoundCluster.ReadAsync(Store, folder, cancellation);

    /// <summary>Reads the manifests in a topic's folder.</summary>
    /// <param name="folder">The folder.</param>
    /// <param name="partitionsCount">The topic has at least so many; the cluster's manifest may be behind.</param>
    /// <param name="cancellation">Gives up.</param>
    public async Task<FoundTopic> ReadTopicAsync(
        RemoteFolder folder, int partitionsCount, CancellationToken cancellation)
    {
        var listed = (await Store.ListAllAsync(folder.Prefix, cancellation).ConfigureAwait(false))
            .ToLookup(name => PartitionOf(folder, name));
        var chains = new SegmentChain[listed.Select(names => names.Key + 1).Append(partitionsCount).Max()];
        var stored = chains.Select((_, index) => new StoredPartition(new(folder, index), listed[index])).ToList();
        await Parallel.ForEachAsync(
            stored,
            new ParallelOptions { MaxDegreeOfParallelism = PartitionsAtOnce, CancellationToken = cancellation },
            async (partition, token) =>
            {
                chains[partition.Names.Partition] = await partition
                    .ReadChainAsync(Store, partition.MarkedStart, _ => true, token).ConfigureAwait(false);
                Interlocked.Add(ref _manifestsCount, partition.Segments.Count);
            }).ConfigureAwait(false);

        // Controllers that came back from a backup may have let a leader upload records of later epochs than its own.
        var epochs = chains.SelectMany(chain => chain.Log.Epochs, (_, entry) => entry.Epoch);
        return new FoundTopic(
            chains,
            stored.Select(partition => partition.LeaderEpochMax).Concat(epochs).Append(0).Max(),
            [.. stored.SelectMany((partition, index) => partition.FaultsOf(chains[index]))]);
    }

    private static RemoteFolder? FolderOf(string name) =>
        name.IndexOf('/', StringComparison.Ordinal) is > IdLength + 1 and var slash
        && name[slash - IdLength - 1] == '-'
        && Guid.TryParseExact(name.AsSpan(slash - IdLength, IdLength), "N", out var id)
            ? new RemoteFolder(id, name[..(slash - IdLength - 1)])
            : null;

    private static int PartitionOf(RemoteFolder folder, string name) =>
        name[folder.Prefix.Length..].Split('/') is [var index, _]
        && int.TryParse(index, NumberStyles.None, CultureInfo.InvariantCulture, out var partition)
        && partition < PartitionsMax
        && ObjectNames.Parse(name) is not null
            ? partition
            : -1;
}
