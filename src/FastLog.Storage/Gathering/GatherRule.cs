using FastLog.Platform.Sharing;

namespace FastLog.Storage.Gathering;

/// <summary>Says whether a log gathers its appends. That takes memory and space, so it is for busy logs.</summary>
internal struct GatherRule()
{
    // Under full load, each of a thousand partitions gets its turn only a few times a second, and less often
    // with large batches.
    private const int BusyGapMsMax = 500;
    private const int BusyBytesPerMs = 4;
    private const int IdleMsMin = 5_000;

    // Each rest costs a sync, so a quiet log that gathers only for its history must not rest between its appends.
    private const int QuietIdleMsMin = 60_000;

    private long _appendedMs = long.MinValue / 2;
    private long _dueMs = long.MinValue;
    private int _closeAppendsCount;
    private Sighting _read = new();
    private Sighting _miss = new();
    private Sighting _upload = new();

    /// <summary>Whether the last append was gathered only because the log has history.</summary>
    public bool IsQuiet { get; set; }

    /// <summary>For any thread.</summary>
    public void NoteRead() => _read.Note();

    /// <summary>For any thread: a read wants bytes that have left the tail cache.</summary>
    public void NoteMiss() => _miss.Note();

    /// <summary>For any thread: this broker uploads the log's segments.</summary>
    public void NoteUploads() => _upload.Note();

    /// <summary>Counts an append; true when the log is busy.</summary>
    public bool Gathers(long nowMs, long sizeInBytes, LogDirectoryOptions options)
    {
        // Once a log is busy, a pause does not end that: each change of the way costs a write.
        var isBusy = _closeAppendsCount >= options.BusyAppendsMin;
        if (!isBusy)
        {
            // The mean gap counts, because appends come in bursts when the broker is overloaded.
            (_closeAppendsCount, _dueMs) = nowMs <= _dueMs ? (_closeAppendsCount + 1, _dueMs) : (0, nowMs);
            _dueMs = Math.Min(_dueMs + Math.Max(BusyGapMsMax, sizeInBytes / BusyBytesPerMs), nowMs + IdleMsMin);
        }

        _appendedMs = nowMs;
        return isBusy;
    }

    /// <summary>True when the log has had no append for a while; it is not busy from then on.</summary>
    public bool TryRest(long nowMs)
    {
        if (!IsIdle(nowMs))
        {
            return false;
        }

        _closeAppendsCount = 0;
        return true;
    }

    public readonly bool IsIdle(long nowMs) => Math.Abs(nowMs - _appendedMs) >= (IsQuiet ? QuietIdleMsMin : IdleMsMin);

    /// <summary>Who has lately read the log. For appends.</summary>
    public (Readers Readers, bool IsRead) ReadersAt(long nowMs, int unreadMsMin)
    {
        var readers = _upload.AgeMs(nowMs) <= IdleMsMin ? Readers.BackgroundTask
            : _miss.AgeMs(nowMs) <= unreadMsMin ? Readers.Late
            : Readers.AtTail;
        return (readers, _read.AgeMs(nowMs) <= unreadMsMin);
    }

    // Readers look at no clock: the next append notes the time.
    private struct Sighting()
    {
        private long _seenMs = long.MinValue / 2;
        private bool _isNew;

        public void Note()
        {
            if (!_isNew)
            {
                _isNew = true;
            }
        }

        public long AgeMs(long nowMs)
        {
            if (_isNew)
            {
                (_isNew, _seenMs) = (false, nowMs);
            }

            return nowMs - _seenMs;
        }
    }
}
