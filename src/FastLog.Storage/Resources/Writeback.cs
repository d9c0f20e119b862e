using System.Diagnostics.CodeAnalysis;
using FastLog.Platform;

namespace FastLog.Storage;

/// <summary>
/// Sends what was acknowledged without a sync to the disk, step by step behind the appends. The kernel would let
/// gigabytes pile up and then fill the disk's queue, and appends and other topics' syncs would wait for that.
/// It promises nothing, because it flushes nothing.
/// </summary>
/// <param name="disk">Does the steps. If it has no threads, a test calls <see cref="RunWaiting"/>.</param>
/// <param name="stepBytes">How much of a segment is written at a time.</param>
/// <param name="onFailure">Told when the disk has failed.</param>
public sealed class Writeback(DiskExecutor disk, int stepBytes, Action<Exception> onFailure) : IDiskWork
{
    // With several logs, the disk has the step of one thread while the other waits for a core.
    private const int RunningMax = 2;

    private readonly Lock _lock = new();
    private readonly Queue<(SegmentAppender Segment, int Position)> _steps = [];
    private int _runningCount;
    private volatile bool _isStopped;

    /// <summary>Queues the steps that an append has filled. The next append touches none of their pages.</summary>
    public void NoteWritten(SegmentAppender segment, int position, long sizeInBytes)
    {
        for (var step = position / stepBytes; step < (position + sizeInBytes) / stepBytes; step++)
        {
            lock (_lock)
            {
                _steps.Enqueue((segment, step * stepBytes));
                QueueNext();
            }
        }
    }

    /// <summary>Does the queued steps on the caller's thread.</summary>
    public void RunWaiting()
    {
        while (TryRunStep())
        {
        }
    }

    /// <summary>Begins no further step. The logs sync the rest when they close.</summary>
    public void Stop() => _isStopped = true;

    void IDiskWork.Run() => TryRunStep();

    void IDiskWork.Finish()
    {
        lock (_lock)
        {
            _runningCount--;
            QueueNext();
        }
    }

    private void QueueNext()
    {
        if (disk.StartsThreads && !_isStopped && _steps.Count > 0 && _runningCount < RunningMax)
        {
            _runningCount++;
            disk.Queue(DiskClass.WriteOut, this);
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "Whatever fails here, the directory must stop acknowledging.")]
    private bool TryRunStep()
    {
        (SegmentAppender Segment, int Position) step;
        lock (_lock)
        {
            if (_isStopped || !_steps.TryDequeue(out step))
            {
                return false;
            }
        }

        try
        {
            step.Segment.WriteBack(step.Position, stepBytes);
            return true;
        }
        catch (Exception failure)
        {
            Stop();
            onFailure(failure);
            return false;
        }
    }
}
