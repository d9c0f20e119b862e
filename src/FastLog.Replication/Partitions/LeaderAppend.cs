using System.Buffers;
using FastLog.Protocol;
using FastLog.Storage;

namespace FastLog.Replication.Partitions;

/// <summary>One batch on its way into a leader's log: see <see cref="AppendQueue"/>. No method may wait.</summary>
public abstract class LeaderAppend
{
    protected LeaderAppend() => Node = new(this);

    public ReadOnlySequence<byte> Records { get; set; }

    public AppendOrigin Origin { get; init; }

    /// <summary>Lets a transaction begin: see <see cref="Partition.GuardTransaction"/>.</summary>
    public TransactionGuard? Guard { get; set; }

    public bool IsAcksAll { get; set; }

    /// <summary>Where the batch came from, if from a client. It may pass the large batches of other connections.
    /// </summary>
    public object? Connection { get; set; }

    // The following five belong to the queue.
    internal LinkedListNode<LeaderAppend> Node { get; }

    internal BatchAdmission Admission { get; set; }

    internal AppendOutcome Outcome { get; set; }

    internal bool IsDismissed { get; set; }

    internal LargeTurn? Turn { get; set; }

    /// <summary>The writer's own check, when all earlier batches are decided. It may be asked twice.</summary>
    public abstract bool IsRefused(out AppendOutcome refusal);

    /// <summary>The batch has to wait, so its records must stay valid until <see cref="OnReleased"/>.</summary>
    public abstract void OnQueued();

    /// <summary>Tells the outcome before the next batch is checked, maybe under the queue's lock. A batch that is
    /// dismissed while the disk has it hears of both.</summary>
    public virtual void OnDecided(ErrorCode error)
    {
    }

    /// <summary>Tells the outcome exactly once, with no lock held.</summary>
    public abstract void OnDone(in AppendOutcome outcome);

    /// <summary>The disk is done with a batch that was queued. For a dismissed one, that may be long after
    /// <see cref="OnDone"/>, or just before it.</summary>
    public abstract void OnReleased();
}

/// <summary>What became of a leader's append.</summary>
/// <param name="Error">None, or why the batch is not in the log, or not for certain.</param>
/// <param name="Appended">Where the records are, or what is wrong with them.</param>
public readonly record struct AppendOutcome(ErrorCode Error, AppendResult Appended = default);
