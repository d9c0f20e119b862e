namespace FastLog.Tiering.Stores;

/// <summary>The kinds of requests that a store gets.</summary>
public enum StoreRequest
{
    /// <summary>An object is written.</summary>
    Put,

    /// <summary>An object, or a range of it, is read.</summary>
    Get,

    /// <summary>A page of names is read.</summary>
    List,

    /// <summary>Objects are deleted.</summary>
    Delete,
}

/// <summary>A store whose requests are counted, cancelled when they make no progress, and retried.</summary>
/// <param name="store">The store; it is disposed with this one.</param>
/// <param name="stallMsMax">For how long a request may stand still.</param>
/// <param name="time">The clock.</param>
public sealed class WatchedStore(IObjectStore store, int stallMsMax, TimeProvider time) : IObjectStore
{
    // A store may take all bytes at once, and answer only when they are on its disks.
    private const int SyncedBytesPerMsMin = 10_000;

    private readonly long[] _requestsCounts = new long[Enum.GetValues<StoreRequest>().Length];
    private readonly long[] _failuresCounts = new long[Enum.GetValues<StoreRequest>().Length];
    private long _uploadedBytes;
    private long _downloadedBytes;

    /// <summary>Awaited before each write and each deletion, and before their retries. What it throws is their
    /// failure.</summary>
    public Func<StoreRequest, CancellationToken, Task>? BeforeChangeAsync { get; init; }

    /// <summary>Bytes of the objects that were stored.</summary>
    public long UploadedBytes => Volatile.Read(ref _uploadedBytes);

    /// <summary>Bytes that were read.</summary>
    public long DownloadedBytes => Volatile.Read(ref _downloadedBytes);

    /// <summary>The pause before a request's first retry.</summary>
    public TimeSpan FirstPause { get; init; } = TimeSpan.FromMilliseconds(StoreRetries.FirstPauseMs);

    /// <summary>How many requests of a kind were begun, retries included.</summary>
    public long RequestsCountOf(StoreRequest kind) => Volatile.Read(ref _requestsCounts[(int)kind]);

    /// <summary>How many of them failed.</summary>
    public long FailuresCountOf(StoreRequest kind) => Volatile.Read(ref _failuresCounts[(int)kind]);

    /// <inheritdoc/>
    public async Task PutAsync(
        string name,
        long sizeInBytes,
        uint crc,
        Func<Task<ReadOnlyMemory<byte>>> nextPartAsync,
        CancellationToken cancellation)
    {
        var (part, partsCount) = (ReadOnlyMemory<byte>.Empty, 0);
        await WatchAsync(StoreRequest.Put, SendAsync, IsRepeatable, cancellation).ConfigureAwait(false);
        Interlocked.Add(ref _uploadedBytes, sizeInBytes);

        // A write without an answer may still arrive, so its caller must hear of it and sweep later. And parts come
        // only once: the first is gone when the second is taken.
        bool IsRepeatable(IOException failure) => StoreFailure.IsBusy(failure) && partsCount <= 1;

        Task SendAsync(StoreAttempt attempt)
        {
            var givenBytes = 0L;
            return store.PutAsync(name, sizeInBytes, crc, NextAsync, attempt.Token);

            async Task<ReadOnlyMemory<byte>> NextAsync()
            {
                if (givenBytes > 0 || partsCount == 0)
                {
                    // The time that this broker's disk takes is not the store's.
                    await attempt.RunUntimedAsync(TakeAsync).ConfigureAwait(false);
                }

                givenBytes += part.Length;
                if (givenBytes == sizeInBytes)
                {
                    attempt.Extend(sizeInBytes / SyncedBytesPerMsMin);
                }

                return part;
            }
        }

        async Task TakeAsync()
        {
            partsCount++;
            part = await nextPartAsync().ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public async Task<byte[]> GetAsync(string name, CancellationToken cancellation)
    {
        byte[] bytes = [];
        await WatchAsync(
            StoreRequest.Get,
            async attempt => bytes = await store.GetAsync(name, attempt.Token).ConfigureAwait(false),
            cancellation).ConfigureAwait(false);
        Interlocked.Add(ref _downloadedBytes, bytes.Length);
        return bytes;
    }

    /// <inheritdoc/>
    public async Task ReadAsync(string name, long position, Memory<byte> destination, CancellationToken cancellation)
    {
        await WatchAsync(
            StoreRequest.Get, attempt => store.ReadAsync(name, position, destination, attempt.Token), cancellation)
            .ConfigureAwait(false);
        Interlocked.Add(ref _downloadedBytes, destination.Length);
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> ListAsync(string prefix, string? after, CancellationToken cancellation)
    {
        IReadOnlyList<string> names = [];
        await WatchAsync(
            StoreRequest.List,
            async attempt => names = await store.ListAsync(prefix, after, attempt.Token).ConfigureAwait(false),
            cancellation).ConfigureAwait(false);
        return names;
    }

    /// <inheritdoc/>
    public Task DeleteAsync(IReadOnlyList<string> names, CancellationToken cancellation) => names.Count == 0
        ? Task.CompletedTask
        : WatchAsync(StoreRequest.Delete, attempt => store.DeleteAsync(names, attempt.Token), cancellation);

    /// <inheritdoc/>
    public void Dispose() => store.Dispose();

    private Task WatchAsync(StoreRequest kind, Func<StoreAttempt, Task> askAsync, CancellationToken cancellation) =>
        WatchAsync(kind, askAsync, isRepeatable: null, cancellation);

    private async Task WatchAsync(
        StoreRequest kind,
        Func<StoreAttempt, Task> askAsync,
        Predicate<IOException>? isRepeatable,
        CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        try
        {
            await BeginAsync().ConfigureAwait(false);
            await new StoreCall(stallMsMax, FirstPause, time, BeginAgainAsync)
                .RunAsync(askAsync, isRepeatable, cancellation).ConfigureAwait(false);
        }
        catch (Exception failure) when (
            failure is IOException or OperationCanceledException && !cancellation.IsCancellationRequested)
        {
            Interlocked.Increment(ref _failuresCounts[(int)kind]);
            throw;
        }

        Task BeginAsync()
        {
            Interlocked.Increment(ref _requestsCounts[(int)kind]);
            return kind is StoreRequest.Put or StoreRequest.Delete && BeforeChangeAsync is { } permitAsync
                ? permitAsync(kind, cancellation)
                : Task.CompletedTask;
        }

        Task BeginAgainAsync()
        {
            Interlocked.Increment(ref _failuresCounts[(int)kind]);
            return BeginAsync();
        }
    }
}
