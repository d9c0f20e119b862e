using FastLog.Network;
using FastLog.Protocol;
using FastLog.Storage;

namespace FastLog.Replication.Partitions;

/// <summary>
/// What <see cref="Partition.Read"/> found: an error, whole batches, or nothing yet. Batches are leased, whatever
/// retention does meanwhile, until exactly one of <see cref="ToRecords"/>, <see cref="CopyTo"/> and
/// <see cref="Release"/> is called.
/// </summary>
public readonly struct LogRead
{
    private readonly ReadResult _found;
    private readonly AbortedTransaction[]? _aborted;

    internal LogRead(in ReadResult found, long endOffset, AbortedTransaction[]? aborted = null) =>
        (_found, EndOffset, _aborted) = (found, endOffset, aborted);

    internal bool IsDamaged => _found.Status == ReadStatus.Corrupt;

    /// <summary>None, or why the log cannot be read there.</summary>
    public ErrorCode Error => _found.Status switch
    {
        ReadStatus.Ok => ErrorCode.None,
        ReadStatus.OutOfRange => ErrorCode.OffsetOutOfRange,
        // Clients ask again after KAFKA_STORAGE_ERROR, and hand CORRUPT_MESSAGE to the application.
        ReadStatus.Corrupt when !IsUnderRepair => ErrorCode.CorruptMessage,
        _ => ErrorCode.KafkaStorageError,
    };

    /// <summary>The records are damaged, and another replica is expected to have them.</summary>
    public bool IsUnderRepair { get; internal init; }

    /// <summary>Bytes of batches; 0 for "not yet": <see cref="Partition.TryWaitForRecords"/> tells of more.</summary>
    public int SizeInBytes => _found.SizeInBytes;

    /// <summary>Where the next read goes on.</summary>
    public long NextOffset => _found.NextOffset;

    /// <summary>How far the reader saw at the time of the read.</summary>
    public long EndOffset { get; }

    /// <summary>The batches hold nothing for a consumer, nor does what follows them up to the end.</summary>
    public bool IsWithoutRecords => _found.IsWithoutRecords;

    /// <summary>With read_committed, the aborted transactions that reach into the batches.</summary>
    public ReadOnlySpan<AbortedTransaction> Aborted => _aborted;

    /// <summary>The batches as a response carries them: a file region, which ends the lease when it is sent.</summary>
    public RecordsField ToRecords()
    {
        if (SizeInBytes == 0)
        {
            return RecordsField.Empty;
        }

        if (_found.Lease!.File.Handle is { } handle)
        {
            return new RecordsField(FileRegion.Rent(handle, _found.Position, SizeInBytes, _found.Lease).WithUnwritten(
                _found.Lease.WrittenEnd,
                static (lease, offset, buffer) => ((SegmentFile)lease).File.Read(offset, buffer)));
        }

        // A disk in memory or a portable one has no descriptors to send from.
        var bytes = new byte[SizeInBytes];
        CopyTo(bytes);
        return new RecordsField(bytes);
    }

    /// <summary>Copies the batches to memory that has room for them, and ends the lease.</summary>
    /// <exception cref="IOException">The disk failed, or a cut took the bytes away meanwhile.</exception>
    public void CopyTo(Span<byte> destination) => _found.ReadInto(destination);

    /// <summary>Ends the lease on batches that are not wanted after all.</summary>
    public void Release() => _found.Lease?.Dispose();
}
