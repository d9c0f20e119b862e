namespace FastLog.Tiering.Stores;

/// <summary>
/// One attempt of a <see cref="StoreCall"/>, which is cancelled when it makes no progress. It flows with the execution
/// context, because progress shows at a socket below an SDK, where no parameter reaches. Thread-safe.
/// </summary>
public sealed class StoreAttempt(StoreCall call, TimeProvider time) : IDisposable
{
    private static readonly AsyncLocal<StoreAttempt?> Current = new();

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _end = new(Timeout.InfiniteTimeSpan, time);
    private long _stallMsMax = call.StallMsMax;
    private int _untimedCount;
    private bool _isDisposed;

    public CancellationToken Token => _end.Token;

    public bool HasStalled { get; private set; }

    /// <summary>A step has used up its retries, so the call gets no more.</summary>
    public bool HasFailedStep { get; private set; }

    /// <summary>How long the server wants to be left alone; zero if it has not said.</summary>
    public TimeSpan AskedPause { get; private set; }

    private DateTimeOffset Now => time.GetUtcNow();

    /// <summary>Reports a server's Retry-After, as a pause from the time of day.</summary>
    public static void NoteAskedPause(Func<DateTimeOffset, TimeSpan> pauseFrom) =>
        Current.Value?.AskedPause = pauseFrom(Current.Value.Now);

    /// <summary>Reports that bytes have moved, or that a piece of the work is done.</summary>
    public static void NoteProgress() => Current.Value?.RestartTimer();

    /// <summary>Runs one of the requests that a call consists of: a page, a block or a deletion. It is timed and
    /// retried by itself, so the call goes on where it stopped. In a store that is not watched it runs once.</summary>
    /// <param name="askAsync">Sends the request.</param>
    /// <param name="isRepeatable">Whether it is safe to repeat it after a failure; null when it always is.</param>
    /// <param name="cancellation">That of the call.</param>
    public static Task StepAsync(
        Func<CancellationToken, Task> askAsync, Predicate<IOException>? isRepeatable, CancellationToken cancellation) =>
        Current.Value?.RunStepAsync(askAsync, isRepeatable, cancellation) ?? askAsync(cancellation);

    public async Task RunAsync(Func<StoreAttempt, Task> askAsync, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        using var stop = cancellation.Register(_end.Cancel);
        Current.Value = this;
        RestartTimer();
        try
        {
            await askAsync(this).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException
            && _end.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            HasStalled = true;
            throw new IOException($"the object store made no progress for {call.StallMsMax} ms", failure);
        }
    }

    /// <summary>Runs work during which this attempt cannot stall.</summary>
    public async Task RunUntimedAsync(Func<Task> workAsync)
    {
        RestartTimer(untimedChange: 1);
        try
        {
            await workAsync().ConfigureAwait(false);
        }
        finally
        {
            RestartTimer(untimedChange: -1);
        }
    }

    /// <summary>Lets the store be silent for longer from now on.</summary>
    public void Extend(long extraMs)
    {
        Interlocked.Add(ref _stallMsMax, extraMs);
        RestartTimer();
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
        }

        _end.Dispose();
    }

    private async Task RunStepAsync(
        Func<CancellationToken, Task> askAsync, Predicate<IOException>? isRepeatable, CancellationToken cancellation)
    {
        try
        {
            await RunUntimedAsync(() => call.RunAsync(step => askAsync(step.Token), isRepeatable, cancellation))
                .ConfigureAwait(false);
        }
        catch (IOException)
        {
            HasFailedStep = true;
            throw;
        }
    }

    private void RestartTimer(int untimedChange = 0)
    {
        lock (_lock)
        {
            _untimedCount += untimedChange;

            // A connection or a thread may outlive the attempt that started it.
            if (!_isDisposed)
            {
                _end.CancelAfter(_untimedCount > 0 ? Timeout.InfiniteTimeSpan : TimeSpan.FromMilliseconds(_stallMsMax));
            }
        }
    }
}
