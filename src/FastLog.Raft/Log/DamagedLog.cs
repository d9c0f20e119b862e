using FastLog.Raft.Quorum;
using FastLog.Records;
using FastLog.Storage;
using FastLog.Storage.Inspection;

namespace FastLog.Raft.Log;

/// <summary>What can still be read of a damaged metadata log that is not open: every sound batch, also behind the
/// damage. Only <see cref="Replace"/> changes anything.</summary>
public sealed class DamagedLog
{
    // Offsets and epochs may have been used that no file tells of any more.
    private const int Margin = 1000;
    private const int BatchBytesMax = 256 * 1024 * 1024;

    private readonly LogDirectory? _directory;
    private readonly IFileSystem _files;
    private readonly string _folder;
    private readonly Promises? _promised;
    private readonly VoterHistory _voters = new();
    private readonly List<ReadOnlyMemory<byte>> _values = [];
    private readonly List<string> _losses = [];
    private long _endOffset;
    private long _lostCount;
    private int _epoch;

    /// <summary>Reads the log of a directory.</summary>
    public DamagedLog(LogDirectory directory, IFileSystem files)
        : this(directory.DirectoryPath, files)
    {
        _directory = directory;
        SkipTo(Math.Max(_promised?.LogEnd.Offset ?? 0, directory.CheckpointsOf(MetadataLog.Partition).RecoveryPoint));
    }

    private DamagedLog(string path, IFileSystem files)
    {
        (_files, _folder) = (files, MetadataLog.FolderIn(path));
        _promised = PromisesFile.Read(files, path);
        if (files.DirectoryExists(_folder))
        {
            var found = PartitionFiles.List(files, _folder);
            ReadSnapshot(found);
            found.BaseOffsets.ForEach(baseOffset => ReadSegment(found.PathOf(baseOffset, ".log"), baseOffset));
        }
    }

    /// <summary>The values of the sound records, in the log's order.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Values => _values;

    /// <summary>What cannot be read, in words.</summary>
    public IReadOnlyList<string> Losses => _losses;

    /// <summary>At most so many records are lost.</summary>
    public long LostCountMax => _lostCount + Margin;

    /// <summary>The voters, where the log names them.</summary>
    public VoterSet? Voters => _voters.Voters;

    /// <summary>Ids of the last voters that any file tells of.</summary>
    public IEnumerable<int> VoterIds => _promised is { Voters.Length: > 0 }
        ? _promised.Voters
        : Voters?.Voters.Select(voter => voter.Id) ?? _voters.LeaderVoters ?? [];

    /// <summary>Reads the log of a directory without opening that, which would change its files.</summary>
    public static (IReadOnlyList<ReadOnlyMemory<byte>> Values, IEnumerable<int> VoterIds, bool IsComplete) Peek(
        string path, IFileSystem files)
    {
        var log = new DamagedLog(path, files);
        log.SkipTo(log._promised?.LogEnd.Offset ?? 0);
        return (log.Values, log.VoterIds, log.Losses.Count == 0);
    }

    /// <summary>Whether the gap between two epochs is as wide as <see cref="Replace"/> leaves it, even if that did not
    /// know the last ones.</summary>
    public static bool MayBeReplacedBetween(int epoch, int laterEpoch) => laterEpoch - epoch >= Margin / 2;

    /// <summary>Starts the log again from a snapshot, behind every offset and epoch that was used. The snapshot is
    /// written first, so after a crash on the way this can be repeated.</summary>
    /// <param name="values">The snapshot's records.</param>
    /// <param name="voters">Who votes; null where the configuration says so.</param>
    /// <param name="nowMs">Stamps the snapshot.</param>
    /// <returns>The folder in which the old files are kept.</returns>
    public string Replace(IReadOnlyList<ReadOnlyMemory<byte>> values, VoterSet? voters, long nowMs)
    {
        var epoch = Math.Max(_promised?.State.LeaderEpoch ?? 0, _epoch) + Margin;
        var end = new OffsetAndEpoch(_endOffset + Margin, epoch);
        var aside = MetadataLog.NewStrayPath(_files, _folder);
        _files.CreateDirectory(_folder);
        _files.CreateDirectory(aside);
        _files.SyncDirectory(_directory!.DirectoryPath);

        var kraftVersion = (short)(voters is null ? 0 : 1);
        var snapshots = new SnapshotFiles(_files, _folder);
        snapshots.WritePart(end, file => SnapshotWriter.Write(file, end, voters, kraftVersion, values, nowMs));
        snapshots.Complete(end);
        foreach (var name in _files.ListFiles(_folder).Where(name => name != MetadataSnapshot.NameOf(end)))
        {
            _files.Rename(Path.Combine(_folder, name), Path.Combine(aside, name));
        }

        _files.SyncDirectory(aside);
        _directory.DropDerivedFiles(MetadataLog.Partition, end.Offset);
        var state = QuorumState.Initial with { LeaderEpoch = epoch };
        PromisesFile.Create(
            _files,
            _directory.DirectoryPath,
            new Promises { State = state, LogEnd = end, Committed = end, Voters = [.. VoterIds] });
        return aside;
    }

    private void ReadSnapshot(PartitionFiles found)
    {
        if (MetadataSnapshot.ReadNewestWhole(_files, found) is { } whole)
        {
            _voters.StartFrom(whole);
            _values.AddRange(whole.Values);
            (_endOffset, _epoch) = (whole.EndOffset, whole.Epoch);
        }
        else if (found is { MetadataSnapshots: [.., var name], BaseOffsets: not [0, ..] })
        {
            foreach (var batches in SoundBatchesOf(Path.Combine(_folder, name)))
            {
                Take(batches, fromOffset: 0);
            }

            (_endOffset, _epoch) = MetadataSnapshot.ParseName(name);
            _lostCount = _endOffset;
            _losses.Add($"a part of the snapshot {name}");
        }
    }

    private void ReadSegment(string path, long baseOffset)
    {
        SkipTo(baseOffset);
        foreach (var batches in SoundBatchesOf(path))
        {
            // No CRC covers offset and epoch. A record takes more than a byte, and few epochs have no record.
            var header = batches.Header;
            if (header.NextOffset > _endOffset && header.BaseOffset <= baseOffset + batches.Position)
            {
                SkipTo(header.BaseOffset);
                Take(batches, _endOffset);
                _endOffset = header.NextOffset;
                if (header.PartitionLeaderEpoch <= _epoch + LostCountMax)
                {
                    _epoch = Math.Max(_epoch, header.PartitionLeaderEpoch);
                }
            }
        }
    }

    private IEnumerable<BatchFileReader> SoundBatchesOf(string path)
    {
        using var batches = new BatchFileReader(_files, path);
        while (batches.MoveNext() || (batches.Problem is not null && batches.TryResync() && batches.MoveNext()))
        {
            if (batches.IsCrcValid)
            {
                yield return batches;
            }
        }
    }

    private void Take(BatchFileReader batches, long fromOffset)
    {
        using var scratch = new PooledBufferWriter();
        var batch = new RecordBatchView(batches.Batch.Span);
        _voters.OnBatch(batch, scratch);
        foreach (var record in batch.Records(scratch, BatchBytesMax))
        {
            if (!batch.Header.IsControl && record.Offset >= fromOffset)
            {
                _values.Add(record.Value.ToArray());
            }
        }
    }

    private void SkipTo(long offset)
    {
        if (offset > _endOffset)
        {
            _losses.Add($"offsets {_endOffset} to {offset - 1}");
            _lostCount += offset - _endOffset;
            _endOffset = offset;
        }
    }
}
