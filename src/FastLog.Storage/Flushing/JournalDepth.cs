using FastLog.Platform.Sharing;

namespace FastLog.Storage.Flushing;

/// <summary>
/// Says how many rounds of the journal may be at the disk together. A round that took no longer than on an idle disk
/// shows that the disk had a request to spare, and allows one more. A round that has queued allows one fewer, so
/// commits gather in the broker, where they share a write. A state machine, whose times are seconds on any one clock.
/// </summary>
internal sealed class JournalDepth
{
    /// <summary>A round that takes so many times the disk's latency has waited for the disk, or for a core.</summary>
    private const double QueuedFactor = 1.5;

    /// <summary>
    /// Each round costs CPU time, so rounds follow each other no closer than this on average. On a disk that syncs in
    /// 0.2 ms they therefore do not overlap.
    /// </summary>
    private const double RoundGapSeconds = 0.000_2;

    /// <summary>Copying so many bytes takes longer than that gap, so another core gains by beginning at once.</summary>
    private const int LargeRoundBytes = 1024 * 1024;

    private readonly DiskLatency _latency = new();
    private int _roundsMax = 1;

    /// <param name="waitingBytes">What the next round would take.</param>
    /// <param name="isDiskFull">Whether other work needs the requests that further rounds would take.</param>
    public int RoundsMax(long waitingBytes, bool isDiskFull) =>
        isDiskFull ? 1 : waitingBytes >= LargeRoundBytes ? CommitJournal.LanesCount : _roundsMax;

    public void NoteRound(double began, double ended)
    {
        _latency.NoteStep(began, ended, isJournal: true, isFull: false);
        var worthCount = (int)Math.Clamp(_latency.Seconds / RoundGapSeconds, 1, CommitJournal.LanesCount);
        var hasQueued = ended - began > QueuedFactor * _latency.Seconds;
        _roundsMax = Math.Clamp(_roundsMax + (hasQueued ? -1 : 1), 1, worthCount);
    }
}
