using System.Globalization;
using System.Runtime.InteropServices;
using FastLog.Metadata.Images;
using FastLog.Records;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Stores;

namespace FastLog.Tiering.Restore;

/// <summary>What a partition's folder holds, whatever the metadata says. Restores and leaders both ask it.</summary>
public sealed class StoredPartition
{
    private const int ReadsAtOnce = 32;

    private readonly Dictionary<ObjectName, StoredSegment> _byName;

    /// <summary>Makes sense of a listing. Names that no broker gives are left out.</summary>
    public StoredPartition(ObjectNames names, IEnumerable<string> listed)
    {
        Names = names;
        _byName = listed
            .Select(path => (Path: path, Name: ObjectNames.Parse(path) ?? default))
            .Where(one => one.Path.StartsWith(StemOf(one.Name) + '.', StringComparison.Ordinal))
            .GroupBy(one => one.Name, one => one.Path)
            .ToDictionary(group => group.Key, group => new StoredSegment(group.Key, StemOf(group.Key), [.. group]));
        var isMark = _byName.Values.ToLookup(one => one.Name.SegmentId == Guid.Empty);
        Marks = [.. isMark[true]];
        Segments = [.. isMark[false].Where(one => one.Name.FirstOffset < one.Name.EndOffset)];
    }

    /// <summary>The partition's names.</summary>
    public ObjectNames Names { get; }

    /// <summary>Every attempt to upload a segment, in the order of the listing.</summary>
    public IReadOnlyList<StoredSegment> Segments { get; }

    /// <summary>The marks of starts.</summary>
    public IReadOnlyList<StoredSegment> Marks { get; }

    /// <summary>The listing may have ended among the objects of an upload that begins behind this offset.</summary>
    public long LastOffset { get; private init; } = long.MaxValue;

    /// <summary>The highest start that is marked; 0 for none.</summary>
    public long MarkedStart =>
        Marks.Where(mark => mark.Has(ObjectNames.Start)).Select(mark => mark.Name.FirstOffset).Append(0).Max();

    /// <summary>The highest epoch of a leader that has left anything; -1 for none.</summary>
    public int LeaderEpochMax => Segments.Select(one => one.Name.LeaderEpoch).Append(-1).Max();

    /// <summary>Where the history ends that was uploaded or deleted.</summary>
    public long EndOffset => Current()
        .Where(one => one.IsFinished || one.IsWhole).Select(one => one.Name.EndOffset).Append(MarkedStart).Max();

    /// <summary>Lists the objects that begin from one offset to another, both included, and maybe later ones.</summary>
    public static async Task<StoredPartition> ListAsync(
        IObjectStore store, ObjectNames names, long firstOffset, long lastOffset, CancellationToken cancellation)
    {
        List<string> listed = [];
        var after = string.Create(CultureInfo.InvariantCulture, $"{names.Prefix}{firstOffset:D20}");
        while (!(ObjectNames.Parse(after)?.FirstOffset > lastOffset)
            && await store.ListAsync(names.Prefix, after, cancellation).ConfigureAwait(false) is [.., var last] page)
        {
            listed.AddRange(page);
            after = last;
        }

        return new StoredPartition(names, listed) { LastOffset = lastOffset };
    }

    /// <summary>What there is of a recorded segment, which may be nothing.</summary>
    public StoredSegment Find(RemoteSegment segment) => _byName.GetValueOrDefault(ObjectName.Of(segment))
        ?? new StoredSegment(ObjectName.Of(segment), Names.Of(segment, ""), []);

    /// <summary>The attempts that no later leader has uploaded over.</summary>
    public IEnumerable<StoredSegment> Current() =>
        SegmentChain.WithoutSuperseded(Segments.Select(one => new FoundSegment(one.Name, one.IsFinished, null)
        {
            IsWhole = one.IsWhole,
        })).Select(one => _byName[one.Name]);

    /// <summary>The log that some of the attempts make from an offset on. Missing manifests are rebuilt.</summary>
    /// <exception cref="IOException">The store fails.</exception>
    public async Task<SegmentChain> ReadChainAsync(
        IObjectStore store, long startOffset, Func<ObjectName, bool> isWanted, CancellationToken cancellation)
    {
        var wanted = Current().Where(one => one.Name.EndOffset > startOffset && isWanted(one.Name)).ToList();
        foreach (var some in wanted.Chunk(ReadsAtOnce))
        {
            await Task.WhenAll(some.Select(one => one.LoadManifestAsync(store, cancellation))).ConfigureAwait(false);
        }

        return SegmentChain.Choose(
            Names.Folder,
            startOffset,
            wanted.ConvertAll(one => new FoundSegment(one.Name, one.IsFinished, one.Manifest)));
    }

    /// <summary>Whether recorded segments hold the same batches as an upload. Both are read.</summary>
    /// <exception cref="IOException">The store fails.</exception>
    public async Task<bool> IsDuplicateAsync(
        IObjectStore store, StoredSegment upload, RemoteLog remote, CancellationToken cancellation)
    {
        var (first, end) = (Math.Max(upload.Name.FirstOffset, remote.StartOffset), upload.Name.EndOffset);
        try
        {
            var own = await DigestAsync([upload]).ConfigureAwait(false);
            first = Math.Max(first, own.FirstOffset);
            return own == await DigestAsync(remote.SegmentsIn(first, end).Select(Find)).ConfigureAwait(false);
        }
        catch (InvalidDataException)
        {
            return false;
        }

        async Task<(long FirstOffset, uint Crc)> DigestAsync(IEnumerable<StoredSegment> segments)
        {
            var (lowest, crc) = (end, 0u);
            foreach (var segment in segments)
            {
                await segment.ReadBatchesAsync(store, first, end, Add, cancellation).ConfigureAwait(false);
            }

            return (lowest, crc);

            void Add(RecordBatchHeader batch)
            {
                ReadOnlySpan<long> identity = [batch.BaseOffset, batch.Crc];
                crc = Crc32C.Append(crc, MemoryMarshal.AsBytes(identity));
                lowest = Math.Min(lowest, batch.BaseOffset);
            }
        }
    }

    /// <summary>The objects that are missing or damaged where a chain leaves offsets out.</summary>
    public IEnumerable<string> FaultsOf(SegmentChain chain) => Segments
        .Where(one => chain.LeftOut.Any(
            range => one.Name.FirstOffset < range.EndOffset && one.Name.EndOffset > range.FirstOffset))
        .Select(one => one.Fault).OfType<string>();

    private string StemOf(ObjectName name) =>
        Names.Of(new RemoteSegment(name.SegmentId, name.FirstOffset, name.EndOffset, 0, 0, name.LeaderEpoch), "");
}
