using System.Buffers;
using FastLog.Records;

namespace FastLog.Tiering.Stores;

/// <summary>
/// The bytes of one upload. What sends them may outlive a put that has failed, so the put disposes this: from then on
/// its caller is not asked for another part.
/// </summary>
public sealed class ObjectParts(long sizeInBytes, uint crc, Func<Task<ReadOnlyMemory<byte>>> nextPartAsync)
    : IAsyncDisposable
{
    public const string Changed = "the bytes changed on their way to the store";

    private const int ReadBackBytes = 1024 * 1024;

    private readonly Lock _lock = new();
    private Task _taking = Task.CompletedTask;
    private long _takenBytes;
    private bool _isDisposed;

    public long SizeInBytes => sizeInBytes;

    public uint Crc => crc;

    public bool HasMore => _takenBytes < sizeInBytes;

    public Task<ReadOnlyMemory<byte>> NextAsync()
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            var taking = TakeAsync();
            _taking = taking;
            return taking;
        }
    }

    /// <summary>Whether a store that checks no checksum has got these bytes.</summary>
    /// <param name="readAsync">Reads what it has, position after position; 0 at the end.</param>
    public async Task<bool> MatchAsync(Func<long, Memory<byte>, ValueTask<int>> readAsync)
    {
        using var buffer = MemoryPool<byte>.Shared.Rent((int)Math.Min(sizeInBytes + 1, ReadBackBytes));
        var (position, found) = (0L, 0u);
        while (await readAsync(position, buffer.Memory).ConfigureAwait(false) is > 0 and var count)
        {
            (position, found) = (position + count, Crc32C.Append(found, buffer.Memory.Span[..count]));
            StoreAttempt.NoteProgress();
        }

        return (position, found) == (sizeInBytes, crc);
    }

    /// <summary>Waits for a part that is being read, and throws what the caller's function has thrown.</summary>
    public ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            _isDisposed = true;
            return new ValueTask(_taking);
        }
    }

    private async Task<ReadOnlyMemory<byte>> TakeAsync()
    {
        var part = await nextPartAsync().ConfigureAwait(false);
        _takenBytes += part.Length;
        Invariant.Check(!part.IsEmpty && _takenBytes <= sizeInBytes, "the parts of an object add up to its size");
        return part;
    }
}
