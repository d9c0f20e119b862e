using System.Buffers.Binary;
using FastLog.Records;
using FastLog.Storage;
using FastLog.Storage.Inspection;

namespace FastLog.Raft.Log;

/// <summary>
/// Looks into a metadata log without opening it, and so without changing a byte: to open it is to recover it. It reads
/// as far as the files are sound, and leaves damage to whoever opens them.
/// </summary>
/// <param name="files">The disk.</param>
/// <param name="onValue">Takes the value of each record that is read, in the log's order.</param>
public sealed class UnopenedLog(IFileSystem files, Action<ReadOnlySpan<byte>> onValue)
{
    private const int BatchBytesMax = 256 * 1024 * 1024;
    private const int IndexEntryBytes = 8;

    /// <summary>The last kraft.version that was read; 0 for none.</summary>
    public short KRaftVersion { get; private set; }

    /// <summary>Whether all of a snapshot is read, and not only its head.</summary>
    public bool ReadsAll { get; init; }

    /// <summary>Reads the head of the newest snapshot, and all records after that snapshot.</summary>
    /// <param name="directory">The log directory that has the metadata log, or may have.</param>
    /// <exception cref="DiskException">A file cannot be read.</exception>
    public void ReadLog(string directory)
    {
        var folder = Path.Combine(directory, MetadataLog.Partition.ToString());
        if (!files.DirectoryExists(folder))
        {
            return;
        }

        var found = PartitionFiles.List(files, folder);
        var fromOffset = 0L;
        if (found.MetadataSnapshots is [.., var snapshot])
        {
            fromOffset = MetadataSnapshot.ParseName(snapshot).EndOffset;
            ReadSnapshotHead(Path.Combine(folder, snapshot));
        }

        var first = Math.Max(0, found.BaseOffsets.FindLastIndex(offset => offset <= fromOffset));
        foreach (var baseOffset in found.BaseOffsets.Skip(first))
        {
            using var batches = new BatchFileReader(files, found.PathOf(baseOffset, ".log"));
            batches.SkipTo(PositionBefore(found.PathOf(baseOffset, ".index"), fromOffset - baseOffset));
            while (batches.MoveNext() && batches.IsCrcValid)
            {
                if (batches.Header.LastOffset >= fromOffset)
                {
                    Read(batches);
                }
            }
        }
    }

    /// <summary>Reads a snapshot up to its first batch of records, which begins with the features.</summary>
    /// <param name="path">The snapshot.</param>
    /// <exception cref="DiskException">It cannot be read.</exception>
    public void ReadSnapshotHead(string path)
    {
        using var batches = new BatchFileReader(files, path);
        while (batches.MoveNext() && batches.IsCrcValid)
        {
            Read(batches);
            if (!batches.Header.IsControl && !ReadsAll)
            {
                return;
            }
        }
    }

    // A segment may hold a week of records that a snapshot stands for.
    private long PositionBefore(string indexPath, long relativeOffset)
    {
        if (relativeOffset <= 0 || !files.FileExists(indexPath))
        {
            return 0;
        }

        using var index = files.Open(indexPath, FileOpenMode.Read);
        Span<byte> entry = stackalloc byte[IndexEntryBytes];
        var position = 0;
        for (long low = 0, high = index.Length / IndexEntryBytes; low < high;)
        {
            var middle = (low + high) / 2;
            // An index that was in use ends in zeros.
            if (index.Read(middle * IndexEntryBytes, entry) == IndexEntryBytes
                && BinaryPrimitives.ReadInt32BigEndian(entry) < relativeOffset
                && BinaryPrimitives.ReadInt32BigEndian(entry[4..]) is > 0 and var indexed)
            {
                (position, low) = (indexed, middle + 1);
            }
            else
            {
                high = middle;
            }
        }

        return position;
    }

    private void Read(BatchFileReader batches)
    {
        using var scratch = new PooledBufferWriter();
        foreach (var record in new RecordBatchView(batches.Batch.Span).Records(scratch, BatchBytesMax))
        {
            if (!batches.Header.IsControl)
            {
                onValue(record.Value);
            }
            else if (ControlRecord.TryReadKey(record.Key, out var type) && type == ControlRecordType.KRaftVersion)
            {
                KRaftVersion = ControlRecords.ReadKRaftVersion(record.Value.ToArray());
            }
        }
    }
}
