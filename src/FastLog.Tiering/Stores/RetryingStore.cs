namespace FastLog.Tiering.Stores;

/// <summary>A <see cref="WatchedStore"/> for commands. They have no next round, so they wait longer.</summary>
/// <param name="store">The store; it stays its owner's to dispose.</param>
/// <param name="firstPause">How long it waits after a first failure; later pauses are longer.</param>
internal sealed class RetryingStore(IObjectStore store, TimeSpan firstPause) : IObjectStore
{
    private const int StallMsMax = 60_000;

    private readonly WatchedStore _watched = new(store, StallMsMax, TimeProvider.System) { FirstPause = firstPause };

    /// <inheritdoc/>
    public Task PutAsync(
        string name,
        long sizeInBytes,
        uint crc,
        Func<Task<ReadOnlyMemory<byte>>> nextPartAsync,
        CancellationToken cancellation) => _watched.PutAsync(name, sizeInBytes, crc, nextPartAsync, cancellation);

    /// <inheritdoc/>
    public Task<byte[]> GetAsync(string name, CancellationToken cancellation) => _watched.GetAsync(name, cancellation);

    /// <inheritdoc/>
    public Task ReadAsync(string name, long position, Memory<byte> destination, CancellationToken cancellation) =>
        _watched.ReadAsync(name, position, destination, cancellation);

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> ListAsync(string prefix, string? after, CancellationToken cancellation) =>
        _watched.ListAsync(prefix, after, cancellation);

    /// <inheritdoc/>
    public Task DeleteAsync(IReadOnlyList<string> names, CancellationToken cancellation) =>
        _watched.DeleteAsync(names, cancellation);

    /// <summary>Does nothing.</summary>
    public void Dispose()
    {
    }
}
