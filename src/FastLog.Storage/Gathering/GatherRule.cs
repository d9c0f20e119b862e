namespace FastLog.Storage.Gathering;

/// <summary>How an append reaches its segment.</summary>
internal enum AppendWay
{
    /// <summary>It is written at once, to the page cache.</summary>
    Through,

    /// <summary>It waits in memory, and goes to the page cache together with its neighbours.</summary>
    Gathered,

    /// <summary>It waits in memory, and goes past the page cache together with its neighbours.</summary>
    Direct,
}

/// <summary>
/// Chooses the way of each append to one log. Gathering takes memory and reserved space, so it is for busy logs.
/// Readers are served best from the page cache, so only a log without readers is written past it.
/// </summary>
internal struct GatherRule()
{
    // Under full load, each of a thousand partitions gets its turn only a few times a second.
    private const int BusyGapMsMax = 500;
    private const int IdleMsMin = 5_000;

    // For a larger append, one more copy costs as much as the system call that it saves.
    private const int SmallAppendBytesMax = 8 * 1024;

    private long _appendedMs = long.MinValue / 2;
    private long _readMs = long.MinValue / 2;
    private int _closeAppendsCount;
    private bool _wasRead;

    /// <summary>For any thread. It reads no clock: the next append notes the time.</summary>
    public void NoteRead()
    {
        if (!_wasRead)
        {
            _wasRead = true;
        }
    }

    public AppendWay Choose(long sizeInBytes, long nowMs, LogDirectoryOptions options)
    {
        if (_wasRead)
        {
            (_wasRead, _readMs) = (false, nowMs);
        }

        // Once a log is busy, a pause does not end that: each change of the way costs a write.
        var isBusy = _closeAppendsCount >= options.BusyAppendsMin;
        if (!isBusy)
        {
            _closeAppendsCount = nowMs - _appendedMs <= BusyGapMsMax ? _closeAppendsCount + 1 : 0;
        }

        _appendedMs = nowMs;
        return !isBusy ? AppendWay.Through
            : options.IsDirectWriteEnabled && nowMs - _readMs > options.UnreadMsMin ? AppendWay.Direct
            : sizeInBytes <= SmallAppendBytesMax ? AppendWay.Gathered
            : AppendWay.Through;
    }

    /// <summary>True when the log has had no append for a while; it is not busy from then on.</summary>
    public bool TryRest(long nowMs)
    {
        if (Math.Abs(nowMs - _appendedMs) < IdleMsMin)
        {
            return false;
        }

        _closeAppendsCount = 0;
        return true;
    }
}
