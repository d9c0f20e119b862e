using FastLog.Storage.Parts;

namespace FastLog.Storage.Flushing;

/// <summary>
/// Spreads the second copy of journaled bytes evenly. Each byte that goes into the journal allows a little more than
/// one to go to a segment, and a log is due once it has a piece's worth. So the device gets a steady stream of small
/// writes, also when all logs grow in step. The flusher calls it under its lock.
/// </summary>
internal sealed class WriteOutQueue
{
    private const double AllowancePerByte = 1.1;

    /// <summary>So many rounds of the journal may pass while one step of the segments runs.</summary>
    private const int RoundsPerStepMax = 3;

    private readonly Queue<IScheduledLog> _due = [];
    private readonly HashSet<IScheduledLog> _queued = [];

    // It follows the largest round since the last step, because large and small rounds often alternate.
    private long _stepBytesMax;
    private bool _hasStepped;

    /// <summary>What may be written out now. It is negative while write-out is ahead.</summary>
    public long AllowedBytes { get; private set; }

    /// <summary>What one step may take of that.</summary>
    public long StepBytes => Math.Min(AllowedBytes, _stepBytesMax);

    public bool HasStep => _due.Count > 0 && AllowedBytes >= 0;

    /// <summary>The journal has taken bytes of some logs.</summary>
    /// <param name="logs">The logs.</param>
    /// <param name="sizeInBytes">Their bytes together.</param>
    /// <param name="pieceBytes">A log with so many bytes in the journal is due.</param>
    /// <param name="isCatchUpDue">Whether catch-ups wait for the allowance, which must then not lapse.</param>
    public void NoteJournaled(List<IScheduledLog> logs, long sizeInBytes, int pieceBytes, bool isCatchUpDue = false)
    {
        _stepBytesMax = Math.Max(_hasStepped ? 0 : _stepBytesMax, RoundsPerStepMax * (pieceBytes + sizeInBytes));
        _hasStepped = false;
        var keptBytesMax = _due.Count > 0 || isCatchUpDue ? long.MaxValue : pieceBytes;
        var aheadBytesMax = 2 * (pieceBytes + sizeInBytes);
        AllowedBytes = Math.Clamp(AllowedBytes, -aheadBytesMax, keptBytesMax) + (long)(AllowancePerByte * sizeInBytes);
        foreach (var log in logs)
        {
            if (log.JournaledBytes >= pieceBytes && _queued.Add(log))
            {
                _due.Enqueue(log);
            }
        }
    }

    /// <summary>A log's segment is about to be synced, for whatever reason.</summary>
    public void NoteSync(IScheduledLog log) => AllowedBytes -= log.JournaledBytes;

    /// <summary>Adds the logs for one step to a list. One that a commit has synced since is left out.</summary>
    /// <param name="pieceBytes">The size at which a log is due.</param>
    /// <param name="step">It may have catch-ups already, which count against the allowance too.</param>
    /// <param name="bytesMax">No log is added to a step that has so many bytes.</param>
    public void Take(int pieceBytes, List<IScheduledLog> step, long bytesMax = int.MaxValue)
    {
        var leftBytes = AllowedBytes - bytesMax;
        _hasStepped = true;
        foreach (var log in step)
        {
            NoteSync(log);
        }

        while (HasStep && AllowedBytes > leftBytes && step.Count < CatchUp.StepLogsMax)
        {
            var log = _due.Dequeue();
            _queued.Remove(log);
            if (2 * log.JournaledBytes >= pieceBytes && !step.Contains(log))
            {
                step.Add(log);
                NoteSync(log);
            }
        }
    }
}
