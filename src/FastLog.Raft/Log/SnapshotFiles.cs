using FastLog.Raft.Quorum;
using FastLog.Storage;
using FastLog.Storage.Inspection;

namespace FastLog.Raft.Log;

/// <summary>
/// The snapshots beside a metadata log. One that is written or fetched has another name until it is whole and synced,
/// so that a crash leaves it as a whole or not at all. One thread at a time, but for what is written of a new one.
/// </summary>
internal sealed class SnapshotFiles
{
    private const string PartSuffix = ".part";
    private const string DamagedSuffix = ".damaged";

    private readonly IFileSystem _files;
    private readonly string _directory;
    private readonly List<OffsetAndEpoch> _all = [];

    /// <summary>Lists what there is and removes what never became whole.</summary>
    public SnapshotFiles(IFileSystem files, string directory)
    {
        _files = files;
        _directory = directory;
        var found = PartitionFiles.List(files, directory);
        foreach (var name in found.MetadataSnapshots)
        {
            var (endOffset, epoch) = MetadataSnapshot.ParseName(name);
            _all.Add(new OffsetAndEpoch(endOffset, epoch));
        }

        foreach (var name in found.Leftovers.Where(name => name.EndsWith(PartSuffix, StringComparison.Ordinal)))
        {
            files.DeleteFile(Path.Combine(directory, name));
        }
    }

    /// <summary>All snapshots by their ends, the oldest first.</summary>
    public IReadOnlyList<OffsetAndEpoch> All => _all;

    /// <summary>The newest one, or null.</summary>
    public OffsetAndEpoch? Latest => _all.Count == 0 ? null : _all[^1];

    /// <exception cref="RaftException">The snapshot is damaged.</exception>
    public MetadataSnapshot Read(OffsetAndEpoch end) => MetadataSnapshot.Read(_files, PathOf(end));

    /// <summary>Size in bytes, or null when there is no such snapshot.</summary>
    public long? SizeOf(OffsetAndEpoch end) => _all.Contains(end) ? _files.FileLength(PathOf(end)) : null;

    /// <summary>When a snapshot was written, in ms since 1970.</summary>
    public long WrittenMsOf(OffsetAndEpoch end) => _files.FileModifiedMs(PathOf(end));

    /// <summary>A part of a snapshot's file.</summary>
    public ReadOnlyMemory<byte> ReadPart(OffsetAndEpoch end, long position, int bytesMax)
    {
        using var file = _files.Open(PathOf(end), FileOpenMode.Read);
        var part = new byte[Math.Clamp(file.Length - position, 0, Math.Max(bytesMax, 1))];
        return part.AsMemory(0, file.Read(position, part));
    }

    /// <summary>Begins a new snapshot, or goes on with it; it counts once it is <see cref="Complete"/>.</summary>
    public void WritePart(OffsetAndEpoch end, Action<IFile> write, bool isFirst = true)
    {
        using var file = _files.Open(PartOf(end), isFirst ? FileOpenMode.CreateOrTruncate : FileOpenMode.ReadWrite);
        write(file);
    }

    /// <summary>A new snapshot has been written and synced: it is there from now on, also after a crash.</summary>
    public void Complete(OffsetAndEpoch end)
    {
        _files.Rename(PartOf(end), PathOf(end));
        _files.SyncDirectory(_directory);
        if (!_all.Contains(end))
        {
            _all.Add(end);
            _all.Sort((left, right) => left.Offset.CompareTo(right.Offset));
        }
    }

    /// <summary>Reads a new snapshot as it will be.</summary>
    /// <exception cref="RaftException">It is damaged.</exception>
    public MetadataSnapshot ReadNew(OffsetAndEpoch end) => MetadataSnapshot.Read(_files, PartOf(end));

    /// <summary>Removes what was written of a new snapshot.</summary>
    public void Abandon(OffsetAndEpoch end) => _files.DeleteFile(PartOf(end));

    /// <summary>Gives a damaged snapshot a name under which it is kept, and never read or sent.</summary>
    public void SetAside(OffsetAndEpoch end)
    {
        _files.Rename(PathOf(end), PathOf(end) + DamagedSuffix);
        _all.Remove(end);
    }

    /// <summary>Removes the oldest snapshot.</summary>
    public void RemoveOldest()
    {
        _files.DeleteFile(PathOf(_all[0]));
        _all.RemoveAt(0);
    }

    private string PathOf(OffsetAndEpoch end) => Path.Combine(_directory, MetadataSnapshot.NameOf(end));

    private string PartOf(OffsetAndEpoch end) => PathOf(end) + PartSuffix;
}
