using FastLog.Platform.Sharing;

namespace FastLog.Storage.Gathering;

/// <summary>How a log was lately written and read, which says how much space and memory it may hold.</summary>
internal struct LogActivity()
{
    // What happened fades over this time, and a log never holds space for longer after its last append.
    private const int RecentMs = 60_000;
    private const int PauseMsMin = 5_000;

    private long _appendedMs = long.MinValue / 2;
    private float _recentBytes;
    private float _longestGapMs;
    private Sighting _read = new();
    private Sighting _miss = new();
    private Sighting _upload = new();

    /// <summary>For any thread.</summary>
    public void NoteRead() => _read.Note();

    /// <summary>For any thread: a read wants bytes that have left the tail cache.</summary>
    public void NoteMiss() => _miss.Note();

    /// <summary>For any thread: this broker uploads the log's segments.</summary>
    public void NoteUploads() => _upload.Note();

    public void NoteAppend(long nowMs, long sizeInBytes)
    {
        var share = RecentShareAt(nowMs);
        _recentBytes = (share * _recentBytes) + sizeInBytes;
        _longestGapMs = share > 0 ? Math.Max(share * _longestGapMs, nowMs - _appendedMs) : 0;
        _appendedMs = nowMs;
    }

    /// <summary>
    /// The most space to reserve beyond the next append: about what the log has written in the last minute. So one that
    /// was silent gets none, and has nothing to give back after a lone append.
    /// </summary>
    public readonly long AheadBytesMax(long nowMs) => (long)(RecentShareAt(nowMs) * _recentBytes);

    /// <summary>Whether the log has had no append for some seconds.</summary>
    public readonly bool HasPaused(long nowMs) => Math.Abs(nowMs - _appendedMs) >= PauseMsMin;

    /// <summary>
    /// Whether the pause is unusually long for this log. Giving space back costs a sync, so a log that is written
    /// every ten seconds must not do that between its appends.
    /// </summary>
    public readonly bool IsIdle(long nowMs) =>
        Math.Abs(nowMs - _appendedMs) >= Math.Clamp(2 * _longestGapMs, PauseMsMin, RecentMs);

    /// <summary>Who has lately read the log. For appends.</summary>
    public (Readers Readers, bool IsRead) ReadersAt(long nowMs, int unreadMsMin)
    {
        var readers = _upload.AgeMs(nowMs) <= PauseMsMin ? Readers.BackgroundTask
            : _miss.AgeMs(nowMs) <= unreadMsMin ? Readers.Late
            : Readers.AtTail;
        return (readers, _read.AgeMs(nowMs) <= unreadMsMin);
    }

    private readonly float RecentShareAt(long nowMs) =>
        (float)(RecentMs - Math.Min(Math.Abs(nowMs - _appendedMs), RecentMs)) / RecentMs;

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
