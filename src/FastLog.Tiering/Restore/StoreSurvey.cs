using System.Globalization;
using FastLog.Metadata.Images;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Stores;

namespace FastLog.Tiering.Restore;

/// <summary>A cluster that has described itself in the store.</summary>
/// <param name="Id">The id of its folder. Unlike a cluster id, no other cluster has it.</param>
/// <param name="Manifest">Its newest manifest; null when that cannot be read.</param>
/// <param name="Problem">Why it cannot be read.</param>
public sealed record FoundCluster(Guid Id, ClusterManifest? Manifest, string? Problem);

/// <summary>What a topic's folder holds.</summary>
/// <param name="Partitions">The log of each partition.</param>
/// <param name="LeaderEpochMax">The highest leader epoch that has left anything there.</param>
/// <param name="Faults">The objects that are missing or damaged where offsets are left out.</param>
public sealed record FoundTopic(
    IReadOnlyList<SegmentChain> Partitions, int LeaderEpochMax, IReadOnlyList<string> Faults);

/// <summary>Finds out what a store holds without any metadata. It only reads, and tries again when the store fails.
/// </summary>
/// <param name="store">The store.</param>
/// <param name="firstPause">How long it waits after a first failure; each further pause is twice as long.</param>
public sealed class StoreSurvey(IObjectStore store, TimeSpan firstPause)
{
    private const int ReadsAtOnce = 32;
    private const int AttemptsMax = 7;
    private const int IdLength = 32;
    private const int PartitionsMax = 1_000_000;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMinutes(1);
    private static readonly string[] Suffixes = [ObjectNames.Log, ObjectNames.Indexes, ObjectNames.Manifest];

    private long _manifestsCount;

    /// <summary>How many manifests of segments it has read.</summary>
    public long ManifestsCount => Interlocked.Read(ref _manifestsCount);

    /// <summary>The folders that hold anything.</summary>
    public async Task<IReadOnlyList<RemoteFolder>> FindFoldersAsync(CancellationToken cancellation)
    {
        var folders = new List<RemoteFolder>();
        string? after = null;
        while (await ListAsync("", after, cancellation).ConfigureAwait(false) is [.., var last] page)
        {
            folders.AddRange(page.Select(FolderOf).OfType<RemoteFolder>().Distinct());
            // The character behind the slash: the next page begins behind all of this folder.
            after = last.IndexOf('/', StringComparison.Ordinal) is >= 0 and var slash ? last[..slash] + '0' : last;
        }

        return folders;
    }

    /// <summary>Reads the newest manifest in a cluster's folder.</summary>
    public async Task<FoundCluster> ReadClusterAsync(RemoteFolder folder, CancellationToken cancellation)
    {
        for (var attempt = 1; ; attempt++)
        {
            var names = await ListAllAsync(folder, cancellation).ConfigureAwait(false);
            var newest = names.FindLast(name => name.EndsWith(ClusterManifest.Suffix, StringComparison.Ordinal));
            if (newest is null)
            {
                return new FoundCluster(folder.Id, null, $"{folder.Prefix} holds no manifest");
            }

            try
            {
                var bytes = await GetAsync(newest, cancellation).ConfigureAwait(false);
                return new FoundCluster(folder.Id, ClusterManifest.Decode(bytes), null);
            }
            catch (InvalidDataException damage)
            {
                return new FoundCluster(folder.Id, null, $"{newest} cannot be read: {damage.Message}");
            }
            catch (FileNotFoundException) when (attempt < AttemptsMax)
            {
                // A cluster that runs has replaced it.
            }
        }
    }

    /// <summary>Reads the manifests in a topic's folder.</summary>
    /// <param name="folder">The folder.</param>
    /// <param name="partitionsCount">The topic has at least so many; the cluster's manifest may be behind.</param>
    /// <param name="cancellation">Gives up.</param>
    public async Task<FoundTopic> ReadTopicAsync(
        RemoteFolder folder, int partitionsCount, CancellationToken cancellation)
    {
        var objects = (await ListAllAsync(folder, cancellation).ConfigureAwait(false))
            .Select(name => StoredObject.Parse(folder, name)).OfType<StoredObject>().ToList();
        var uploads = objects.Where(one => Suffixes.Contains(one.Suffix))
            .GroupBy(one => (one.Partition, one.Name), (_, parts) => new Upload([.. parts])).ToList();
        await Parallel.ForEachAsync(
            uploads.Where(upload => upload.IsFinished && upload.Fault is null),
            new ParallelOptions { MaxDegreeOfParallelism = ReadsAtOnce, CancellationToken = cancellation },
            ReadManifestAsync).ConfigureAwait(false);

        var marks = objects.Where(one => one.Suffix == ObjectNames.Start).ToLookup(one => one.Partition);
        var byPartition = uploads.ToLookup(upload => upload.Partition);
        var count = objects.Select(one => one.Partition + 1).Append(partitionsCount).Max();
        var chains = Enumerable.Range(0, count).Select(partition => SegmentChain.Choose(
            folder,
            marks[partition].Max(mark => (long?)mark.Name.FirstOffset),
            [.. byPartition[partition].Select(one => new FoundSegment(one.Name, one.IsFinished, one.Manifest))]))
            .ToList();
        var faults = uploads.Where(upload => chains[upload.Partition].LeftOut.Any(
            range => upload.Name.FirstOffset < range.EndOffset && upload.Name.EndOffset > range.FirstOffset));
        return new FoundTopic(
            chains,
            objects.Select(one => one.Name.LeaderEpoch).Append(0).Max(),
            [.. faults.Select(upload => upload.Fault).OfType<string>()]);
    }

    private static RemoteFolder? FolderOf(string name) =>
        name.IndexOf('/', StringComparison.Ordinal) is > IdLength + 1 and var slash
        && name[slash - IdLength - 1] == '-'
        && Guid.TryParseExact(name.AsSpan(slash - IdLength, IdLength), "N", out var id)
            ? new RemoteFolder(id, name[..(slash - IdLength - 1)])
            : null;

    private async ValueTask ReadManifestAsync(Upload upload, CancellationToken cancellation)
    {
        var name = upload.Stem + ObjectNames.Manifest;
        try
        {
            var manifest = SegmentManifest.Decode(await GetAsync(name, cancellation).ConfigureAwait(false));
            var segment = manifest.Segment;
            var said = new ObjectName(segment.FirstOffset, segment.EndOffset, segment.LeaderEpoch, segment.Id);
            upload.Manifest = said == upload.Name && said.FirstOffset < said.EndOffset && segment.SizeInBytes >= 0
                ? manifest
                : throw new InvalidDataException("it describes another segment");
        }
        catch (Exception damage) when (damage is InvalidDataException or FileNotFoundException)
        {
            upload.Fault = $"{name} cannot be read: {damage.Message}";
        }

        Interlocked.Increment(ref _manifestsCount);
    }

    private async Task<List<string>> ListAllAsync(RemoteFolder folder, CancellationToken cancellation)
    {
        var names = new List<string>();
        while (await ListAsync(folder.Prefix, names.LastOrDefault(), cancellation).ConfigureAwait(false)
            is [_, ..] page)
        {
            names.AddRange(page);
        }

        return names;
    }

    private Task<IReadOnlyList<string>> ListAsync(string prefix, string? after, CancellationToken cancellation) =>
        RetryAsync(token => store.ListAsync(prefix, after, token), cancellation);

    private Task<byte[]> GetAsync(string name, CancellationToken cancellation) =>
        RetryAsync(token => store.GetAsync(name, token), cancellation);

    private async Task<T> RetryAsync<T>(Func<CancellationToken, Task<T>> request, CancellationToken cancellation)
    {
        for (var (attempt, pause) = (1, firstPause); ; attempt++, pause *= 2)
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            limit.CancelAfter(RequestTimeout);
            try
            {
                return await request(limit.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException late) when (!cancellation.IsCancellationRequested)
            {
                if (attempt == AttemptsMax)
                {
                    throw new IOException("the object store does not answer", late);
                }
            }
            catch (IOException failure) when (failure is not FileNotFoundException && attempt < AttemptsMax)
            {
                // So many reads at once may well be throttled.
            }

            await Task.Delay(pause, cancellation).ConfigureAwait(false);
        }
    }

    private sealed record StoredObject(int Partition, ObjectName Name, string Stem, string Suffix)
    {
        public static StoredObject? Parse(RemoteFolder folder, string name) =>
            name[folder.Prefix.Length..].Split('/') is [var index, var file]
            && int.TryParse(index, NumberStyles.None, CultureInfo.InvariantCulture, out var partition)
            && partition < PartitionsMax
            && file.Split('.') is [_, var suffix]
            && ObjectNames.Parse(name) is { } parsed
                ? new StoredObject(partition, parsed, name[..^(suffix.Length + 1)], "." + suffix)
                : null;
    }

    private sealed class Upload(StoredObject[] parts)
    {
        public int Partition => parts[0].Partition;

        public ObjectName Name => parts[0].Name;

        public string Stem => parts[0].Stem;

        public bool IsFinished => parts.Any(part => part.Suffix == ObjectNames.Manifest);

        public SegmentManifest? Manifest { get; set; }

        public string? Fault { get; set; } = Suffixes.Except(parts.Select(part => part.Suffix))
            .Select(suffix => $"{parts[0].Stem}{suffix} is missing").FirstOrDefault();
    }
}
