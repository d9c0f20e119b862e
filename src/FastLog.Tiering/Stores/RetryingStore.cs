namespace FastLog.Tiering.Stores;

/// <summary>A store for commands, which have no next round: what fails is tried again. A write is not, since its bytes
/// are given only once.</summary>
/// <param name="store">The store; it stays its owner's to dispose.</param>
/// <param name="firstPause">How long it waits after a first failure; each further pause is twice as long.</param>
public sealed class RetryingStore(IObjectStore store, TimeSpan firstPause) : IObjectStore
{
    private const int AttemptsMax = 7;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMinutes(1);

    /// <inheritdoc/>
    public Task PutAsync(
        string name,
        long sizeInBytes,
        uint crc,
        Func<Task<ReadOnlyMemory<byte>>> nextPartAsync,
        CancellationToken cancellation) => store.PutAsync(name, sizeInBytes, crc, nextPartAsync, cancellation);

    /// <inheritdoc/>
    public Task<byte[]> GetAsync(string name, CancellationToken cancellation) =>
        RetryAsync(token => store.GetAsync(name, token), cancellation).Unwrap();

    /// <inheritdoc/>
    public Task ReadAsync(string name, long position, Memory<byte> destination, CancellationToken cancellation) =>
        RetryAsync(token => store.ReadAsync(name, position, destination, token), cancellation);

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> ListAsync(string prefix, string? after, CancellationToken cancellation) =>
        RetryAsync(token => store.ListAsync(prefix, after, token), cancellation).Unwrap();

    /// <inheritdoc/>
    public Task DeleteAsync(IReadOnlyList<string> names, CancellationToken cancellation) =>
        RetryAsync(token => store.DeleteAsync(names, token), cancellation);

    /// <summary>Does nothing.</summary>
    public void Dispose()
    {
    }

    /// <returns>The attempt that has succeeded.</returns>
    private async Task<T> RetryAsync<T>(Func<CancellationToken, T> request, CancellationToken cancellation)
        where T : Task
    {
        for (var (attempt, pause) = (1, firstPause); ; attempt++, pause *= 2)
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            limit.CancelAfter(RequestTimeout);
            try
            {
                var asked = request(limit.Token);
                await asked.ConfigureAwait(false);
                return asked;
            }
            catch (OperationCanceledException late) when (!cancellation.IsCancellationRequested)
            {
                if (attempt == AttemptsMax)
                {
                    throw new IOException("the object store does not answer", late);
                }
            }
            catch (IOException failure)
                when (failure is not (FileNotFoundException or UnreadableObjectException) && attempt < AttemptsMax)
            {
                // So many reads at once may well be throttled.
            }

            await Task.Delay(pause, cancellation).ConfigureAwait(false);
        }
    }
}
