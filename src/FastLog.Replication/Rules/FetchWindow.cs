namespace FastLog.Replication;

/// <summary>
/// When the next fetch over one connection is sent. A state machine without clock, lock or log; times are those of any
/// steady clock.
/// <para>A leader that streams answers each fetch from where its last answer ended, so several may wait there. Any
/// other leader takes a fetch's offsets for what is on the disk, so its one fetch follows the sync.</para>
/// </summary>
/// <param name="fetchesMax">How many fetches may wait at a distant leader.</param>
internal sealed class FetchWindow(int fetchesMax = FetchWindow.FetchesMax)
{
    /// <summary>A record waits for the next fetch for about this fraction of a long round trip.</summary>
    public const int FetchesMax = 16;

    private const int UnsyncedAnswersMax = 128;

    // A disk commits less than this at once, however long its rounds of other records are.
    private const int TinyBytes = 8 * 1024;

    /// <summary>The time of a fetch that waits for an answer or a sync, and not for the clock.</summary>
    public static readonly TimeSpan Never = TimeSpan.MaxValue;

    // More answers than one in this time cost more processor time than they save waiting.
    private static readonly TimeSpan GapMin = TimeSpan.FromMilliseconds(1);

    // A tiny commit takes about this long, so its record should not wait longer for the sync of other records.
    private static readonly TimeSpan TinySync = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan Lately = TimeSpan.FromSeconds(1);

    private TimeSpan _roundTrip = Never;
    private TimeSpan? _shortestSync;
    private TimeSpan _slowUntil;
    private TimeSpan _tinyUntil;
    private TimeSpan _largerUntil;
    private TimeSpan _sentAt;
    private int _unsyncedCount;
    private long _unsyncedBytes;
    private bool _isBulk;
    private bool _hasSynced;

    /// <summary>Whether the leader streams.</summary>
    public bool IsStreaming { get; private set; }

    /// <summary>Whether a throttled replica is fetched. It gets one fetch at a time, because the answers on their way
    /// are dropped when it has had its share, and would be sent again.</summary>
    public bool IsThrottled { get; set; }

    /// <summary>How many fetches have no answer yet.</summary>
    public int PendingCount { get; private set; }

    /// <summary>Whether the next fetch may wait at the leader: not if the only one goes ahead of a sync.</summary>
    public bool MayWaitAtLeader => IsStreaming || _unsyncedCount == 0;

    /// <summary>Where a round trip is shorter than a sync, a second fetch would only part records that the same sync
    /// takes anyway.</summary>
    private int WantedCount => !IsStreaming || IsThrottled || _roundTrip < _shortestSync
        ? 1
        : (int)Math.Clamp(1 + (_roundTrip.Ticks / GapMin.Ticks), 1, fetchesMax);

    /// <summary>How large an answer may be, so that those on their way and unsynced fit into two of the largest.
    /// </summary>
    public int AnswerBytesMax(int largestBytes) => (int)(2L * largestBytes / (WantedCount + 1));

    /// <summary>When the next fetch is due.</summary>
    /// <param name="now">The time.</param>
    /// <param name="largestBytes">replica.fetch.response.max.bytes.</param>
    public TimeSpan NextFetchAt(TimeSpan now, int largestBytes)
    {
        if (PendingCount == 0 && _unsyncedCount == 0)
        {
            return now;
        }

        if (!IsStreaming)
        {
            return _isBulk && PendingCount == 0 && _unsyncedCount == 1 ? now : Never;
        }

        var wantedCount = WantedCount;
        var neededBytes = _unsyncedBytes + ((PendingCount + 1L) * AnswerBytesMax(largestBytes));
        if (PendingCount >= wantedCount || _unsyncedCount >= UnsyncedAnswersMax || neededBytes > 2L * largestBytes)
        {
            return Never;
        }

        if (_isBulk)
        {
            return now;
        }

        // As a rule the fetch that replaces an answer waits for that sync, and so saves a report.
        var isMixed = IsMixed(now);
        if (!isMixed && PendingCount + _unsyncedCount >= wantedCount)
        {
            return Never;
        }

        // A sync is to be told at once, and a fetch that is about to be due tells it without a second message.
        if (_hasSynced)
        {
            return now;
        }

        // Fetches that left together would come back together, and leave the leader without one for a round trip.
        var gap = _roundTrip / wantedCount;
        return _sentAt + (isMixed && gap < TinySync ? TinySync : gap);
    }

    /// <summary>Whether the leader is to be told now. Other news waits for the end of an answer's sync, as a rule.
    /// </summary>
    public bool IsReportDue(TimeSpan now, bool hasNews) =>
        IsStreaming && (_hasSynced || (hasNews && (_unsyncedCount == 0 || IsMixed(now))));

    /// <summary>The follower has looked for all that the leader does not know yet.</summary>
    public void OnTold() => _hasSynced = false;

    /// <summary>An answer has brought so many bytes for one partition.</summary>
    public void OnRecords(int bytes, TimeSpan now) =>
        (bytes < TinyBytes ? ref _tinyUntil : ref _largerUntil) = now + Lately;

    /// <summary>A fetch has left, and has told all that was synced.</summary>
    public void OnFetch(TimeSpan now) => (PendingCount, _sentAt, _hasSynced) = (PendingCount + 1, now, false);

    /// <summary>The oldest fetch has its answer, which is in the logs.</summary>
    /// <param name="roundTrip">How long that took without its wait at the leader; null if the leader does not stream.
    /// </param>
    /// <param name="isBulk">Whether the next answer should travel while this one is synced.</param>
    public void OnAnswer(TimeSpan? roundTrip, bool isBulk)
    {
        (PendingCount, IsStreaming, _isBulk) = (PendingCount - 1, roundTrip is not null, isBulk);
        _roundTrip = roundTrip < _roundTrip ? roundTrip.Value : _roundTrip;
    }

    /// <summary>An answer waits for its sync.</summary>
    public void OnUnsynced(long bytes) =>
        (_unsyncedCount, _unsyncedBytes) = (_unsyncedCount + 1, _unsyncedBytes + bytes);

    /// <summary>Such an answer is on the disk, or is no longer to be waited for.</summary>
    public void OnSynced(long bytes, TimeSpan since, TimeSpan now)
    {
        (_unsyncedCount, _unsyncedBytes) = (_unsyncedCount - 1, _unsyncedBytes - bytes);
        _shortestSync = _shortestSync < now - since ? _shortestSync : now - since;
        (_slowUntil, _hasSynced) = (now - since > 2 * TinySync ? now + Lately : _slowUntil, true);
    }

    /// <summary>The connection has ended, and the next one may lead to another release or another place.</summary>
    public void Reset() => (PendingCount, IsStreaming, _isBulk, _roundTrip) = (0, false, false, Never);

    /// <summary>Whether tiny writes would wait for the long rounds of larger ones.</summary>
    private bool IsMixed(TimeSpan now) => now < _slowUntil && now < _tinyUntil && now < _largerUntil;
}
