namespace FastLog.WebConsole.Sessions;

/// <summary>
/// An answer that is read by one request at a time and shared with the next ones. A longer answer is kept for longer,
/// so that an open console costs a large cluster little more than a small one.
/// </summary>
internal sealed class Cached<T>(Func<T, int> countItems)
{
    private const int LifetimeMsMin = 1_000;
    private const int LifetimeMsMax = 60_000;
    private const int LifetimeMsPerItem = 4;

    private readonly Lock _gate = new();
    private Task<T>? _reading;
    private long _startedAtMs;
    private long _changedAtMs = long.MinValue;

    public Task<T> GetAsync(Func<Task<T>> read)
    {
        lock (_gate)
        {
            if (_reading is null || IsStale(_reading))
            {
                var before = _reading ?? Task.CompletedTask;
                _startedAtMs = Environment.TickCount64;
                _reading = before.ContinueWith(_ => read(), TaskScheduler.Default).Unwrap();
            }

            return _reading;
        }
    }

    public void Expire()
    {
        lock (_gate)
        {
            _changedAtMs = Environment.TickCount64;
        }
    }

    // What was read right after a change is not kept: the broker that answered may not have heard of it yet.
    private bool IsStale(Task<T> reading) => !reading.IsCompleted
        ? _startedAtMs < _changedAtMs
        : !reading.IsCompletedSuccessfully
            || _startedAtMs < _changedAtMs + LifetimeMsMin
            || Environment.TickCount64 - _startedAtMs
                > Math.Clamp((long)countItems(reading.Result) * LifetimeMsPerItem, LifetimeMsMin, LifetimeMsMax);
}
