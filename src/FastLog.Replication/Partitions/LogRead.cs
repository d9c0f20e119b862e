using FastLog.Network;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Storage;
using FastLog.Tiering.Reading;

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
    private readonly ReadOnlyMemory<byte> _memory;
    private readonly IDisposable? _memoryLease;
    private readonly bool _isSentFromMemory;
    private readonly ErrorCode _refusal;

    internal LogRead(in ReadResult found, long endOffset, AbortedTransaction[]? aborted = null) =>
        (_found, EndOffset, _aborted) = (found, endOffset, aborted);

    internal LogRead(in RemoteRead read, long endOffset, bool isSentFromChunk)
        : this(
            new ReadResult { Position = read.Position, SizeInBytes = read.SizeInBytes, NextOffset = read.NextOffset },
            endOffset,
            read.Aborted?.ToArray())
    {
        _memory = read.Chunk?.Bytes.Slice((int)_found.Position, SizeInBytes) ?? default;
        (_memoryLease, _isSentFromMemory) = (read.Chunk, isSentFromChunk);
    }

    public LogRead(ErrorCode refusal, long endOffset) => (_refusal, EndOffset) = (refusal, endOffset);

    private LogRead(in LogRead read, ReadOnlyMemory<byte> memory, IDisposable lease)
        : this(read._found with { Lease = null }, read.EndOffset, read._aborted) =>
        (_memory, _memoryLease, _isSentFromMemory) = (memory, lease, true);

    internal bool IsDamaged => _found.Status == ReadStatus.Corrupt;

    /// <summary>The disk of the leased file; null when the batches are in memory.</summary>
    public DiskExecutor? Disk => _found.Lease?.Disk;

    /// <summary>None, or why the log cannot be read there.</summary>
    public ErrorCode Error => _found.Status switch
    {
        ReadStatus.Ok => _refusal,
        ReadStatus.OutOfRange => ErrorCode.OffsetOutOfRange,
        // Clients ask again after KAFKA_STORAGE_ERROR, and hand CORRUPT_MESSAGE to the application.
        ReadStatus.Corrupt when !IsUnderRepair => ErrorCode.CorruptMessage,
        _ => ErrorCode.KafkaStorageError,
    };

    /// <summary>The records are damaged, and another replica is expected to have them.</summary>
    public bool IsUnderRepair { get; internal init; }

    /// <summary>Bytes of batches; 0 for "not yet": <see cref="Partition.TryWaitForRecords"/> tells of more.</summary>
    public int SizeInBytes => _found.SizeInBytes;

    /// <summary>Above 0 when the batches are on their way from the object store: see
    /// <see cref="Partition.TryWaitForDownload"/>.</summary>
    public long AwaitedDownload { get; internal init; }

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

        if (_isSentFromMemory)
        {
            return new RecordsField(FileRegion.OfMemory(_memory, _memoryLease!));
        }

        if (_found.Lease is not { } lease)
        {
            var bytes = new byte[SizeInBytes];
            CopyTo(bytes);
            return new RecordsField(bytes);
        }

        if (lease.File.Handle is { } handle)
        {
            return new RecordsField(
                FileRegion.Rent(handle, _found.Position, SizeInBytes, lease).WithUnwritten(lease.CachedFrom, ReadFile));
        }

        // A disk in memory or a portable one has no descriptors to send from.
        if (CopyFromMemory(lease) is { } copy)
        {
            lease.Dispose();
            return new RecordsField(copy);
        }

        return new RecordsField(FileRegion.OfMemory(_found.Position, SizeInBytes, lease, ReadFile));
    }

    /// <summary>Copies the batches to memory that has room for them, and ends the lease.</summary>
    /// <exception cref="IOException">The disk failed, or a cut took the bytes away meanwhile.</exception>
    public void CopyTo(Span<byte> destination)
    {
        using var lease = _memoryLease;
        _memory.Span.CopyTo(destination);
        _found.ReadInto(destination);
    }

    /// <summary>Ends the lease on batches that are not wanted after all.</summary>
    public void Release() => (_memoryLease ?? _found.Lease)?.Dispose();

    /// <summary>The same batches from memory, if it has them. Takes that memory over in either case.</summary>
    internal LogRead From(CheckedBytes kept)
    {
        var memory = kept.Of(_found);
        if (memory.IsEmpty)
        {
            kept.Dispose();
            return this;
        }

        Release();
        return new LogRead(this, memory, kept);
    }

    private static int ReadFile(IDisposable lease, long offset, Span<byte> buffer) =>
        ((SegmentFile)lease).File.Read(offset, buffer);

    // Null leaves it to the sending loop, which can wait for the disk and deal with its failure.
    private byte[]? CopyFromMemory(SegmentFile lease)
    {
        try
        {
            using var access = DiskAccess.MemoryOnly();
            var bytes = new byte[SizeInBytes];
            return lease.File.Read(_found.Position, bytes) == SizeInBytes ? bytes : null;
        }
        catch (Exception e) when (e is NeedsDiskException or IOException)
        {
            return null;
        }
    }
}
