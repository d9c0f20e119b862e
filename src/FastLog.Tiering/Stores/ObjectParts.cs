using FastLog.Records;

namespace FastLog.Tiering.Stores;

/// <summary>
/// The bytes of one upload. What sends them may outlive a put that has failed, so the put disposes this: from then on
/// its caller is not asked for another part.
/// </summary>
internal sealed class ObjectParts(long sizeInBytes, Func<Task<ReadOnlyMemory<byte>>> nextPartAsync) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private Task _taking = Task.CompletedTask;
    private long _takenBytes;
    private bool _isDisposed;

    public long SizeInBytes => sizeInBytes;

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
