namespace FastLog.Iceberg.Writing;

/// <summary>
/// The threads on which tables decode and compress, so that a broker's pool and sockets never wait for that. Code
/// stays on them through its awaits, and so must not use <c>ConfigureAwait(false)</c>. Each thread rests in proportion
/// to the time that it has worked, which keeps all of them within their cores.
/// </summary>
internal sealed class PacedThreads : SynchronizationContext, IDisposable
{
    public const string ThreadName = "tables";

    // A shorter sleep would mostly be the timer's error.
    private static readonly TimeSpan RestMin = TimeSpan.FromMilliseconds(10);

    private readonly Queue<(SendOrPostCallback Callback, object? State)> _queue = new();
    private readonly double _restPerWork;
    private readonly TimeProvider _time;
    private readonly CancellationToken _stopping;
    private bool _isDisposed;

    /// <param name="cores">How many may be busy, on average.</param>
    /// <param name="time">The clock.</param>
    /// <param name="stopping">Ends the rests, so that the last commits do not hold up a shutdown.</param>
    public PacedThreads(double cores, TimeProvider time, CancellationToken stopping)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(cores);
        var count = (int)Math.Min(Math.Ceiling(cores), Environment.ProcessorCount);
        (_restPerWork, _time, _stopping) = (Math.Max(0, (count / cores) - 1), time, stopping);
        for (var i = 0; i < count; i++)
        {
            new Thread(Work) { Name = ThreadName, IsBackground = true }.Start();
        }
    }

    public Task RunAsync(Func<Task> work)
    {
        var start = new Task<Task>(work);
        Post(_ => start.RunSynchronously(TaskScheduler.Default), null);
        return start.Unwrap();
    }

    public override void Post(SendOrPostCallback d, object? state)
    {
        lock (_queue)
        {
            if (!_isDisposed)
            {
                _queue.Enqueue((d, state));
                Monitor.Pulse(_queue);
                return;
            }
        }

        base.Post(d, state);
    }

    public void Dispose()
    {
        lock (_queue)
        {
            _isDisposed = true;
            Monitor.PulseAll(_queue);
        }
    }

    private void Work()
    {
        SetSynchronizationContext(this);
        var rest = TimeSpan.Zero;
        while (Take() is var (callback, state))
        {
            var startedAt = _time.GetTimestamp();
            callback(state);
            rest += _time.GetElapsedTime(startedAt) * _restPerWork;
            if (rest >= RestMin)
            {
                Task.Delay(rest, _time, _stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing)
                    .GetAwaiter().GetResult();
                rest = TimeSpan.Zero;
            }
        }
    }

    private (SendOrPostCallback Callback, object? State)? Take()
    {
        lock (_queue)
        {
            while (_queue.Count == 0 && !_isDisposed)
            {
                Monitor.Wait(_queue);
            }

            return _queue.TryDequeue(out var item) ? item : null;
        }
    }
}
