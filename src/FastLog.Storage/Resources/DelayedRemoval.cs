using FastLog.Platform;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>
/// Deletes renamed files and directories some time after they left their log, so that readers that are about to open
/// them still can. On a full disk they go at once: there the wait would help nobody, as open files stay readable, and space is
/// wanted. What is pending at a crash is found by its name at the next start.
/// </summary>
internal sealed class DelayedRemoval : IDisposable
{
    // Where freeing space is slow, as with discards, what retention gives up at once would hold up the commits. So a
    // tick that has taken its time only deletes its share of what must be gone by the deadline.
    private const int TickMsMax = 50;
    private const int LateMsMax = 30_000;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly PriorityQueue<(string Path, long SizeInBytes), long> _pending = new();
    private readonly IFileSystem _files;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Func<bool> _isDiskFull;
    private readonly ITimer _timer;
    private bool _isTicking;
    private bool _isAtWork;

    public DelayedRemoval(
        DiskExecutor disk, IFileSystem files, TimeProvider time, ILogger logger, Func<bool> isDiskFull)
    {
        _files = files;
        _time = time;
        _logger = logger;
        _isDiskFull = isDiskFull;
        _timer = time.CreateTimer(_ => OnTick(disk), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The bytes of the records whose files should be gone by now, with two ticks of grace.</summary>
    public long OverdueBytes
    {
        get
        {
            lock (_lock)
            {
                var dueMs = NowMs - (2 * (long)Period.TotalMilliseconds);
                return _pending.TryPeek(out _, out var firstMs) && firstMs <= dueMs
                    ? _pending.UnorderedItems.Where(file => file.Priority <= dueMs)
                        .Sum(file => file.Element.SizeInBytes)
                    : 0;
            }
        }
    }

    public void Add(string path, long delayMs, long sizeInBytes = 0)
    {
        lock (_lock)
        {
            _pending.Enqueue((path, sizeInBytes), NowMs + delayMs);
            if (!_isTicking)
                _timer.Change(Period, Period);
            _isTicking = true;
        }
    }

    /// <summary>Deletes what is due now.</summary>
    /// <returns>How many files and directories went.</returns>
    public int RemoveDue() => RemoveDue(countMin: int.MaxValue);

    /// <summary>Deletes all that is pending, when nobody reads any more.</summary>
    public void RemoveAll() => Remove(countMin: int.MaxValue, waits: false);

    private int RemoveDue(int countMin) => Remove(countMin, waits: !HasPending || !_isDiskFull());

    private int Remove(int countMin, bool waits)
    {
        var untilMs = NowMs + TickMsMax;
        int removed = 0;
        while ((removed < countMin || !waits || NowMs < untilMs) && TryTakeDue(waits, out string path))
        {
            try
            {
                if (_files.DirectoryExists(path))
                    _files.DeleteDirectory(path);
                else
                    _files.DeleteFile(path);
                removed++;
            }
            catch (DiskException failure)
            {
                _logger.LogWarning(failure, "Could not delete {Path}; the next start will try again", path);
            }
        }
        return removed;
    }

    public void Dispose() => _timer.Dispose();

    private bool HasPending
    {
        get
        {
            lock (_lock)
                return _pending.Count > 0;
        }
    }

    private long NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    // Thousands of folders take many periods, and each tick would tie up one more thread of the disk.
    private void OnTick(DiskExecutor disk)
    {
        if (!Interlocked.Exchange(ref _isAtWork, true))
            _ = disk.RunAsync(DiskClass.Maintenance, RemoveShare);
    }

    private void RemoveShare()
    {
        try
        {
            RemoveDue(CountShareOfTick());
        }
        finally
        {
            Volatile.Write(ref _isAtWork, false);
        }
    }

    private int CountShareOfTick()
    {
        lock (_lock)
        {
            var nowMs = NowMs;
            return (int)Math.Ceiling(_pending.UnorderedItems.Where(file => file.Priority <= nowMs)
                .Sum(file => 1 / Math.Max(1, (file.Priority + LateMsMax - nowMs) / Period.TotalMilliseconds)));
        }
    }

    private bool TryTakeDue(bool waits, out string path)
    {
        lock (_lock)
        {
            if (_pending.TryPeek(out _, out long dueMs) && (dueMs <= NowMs || !waits))
            {
                path = _pending.Dequeue().Path;
                return true;
            }
            path = "";
            if (_pending.Count == 0 && _isTicking)
            {
                _timer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
                _isTicking = false;
            }
            return false;
        }
    }
}
