using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Replication.Partitions;

/// <content>
/// A batch that unpacks to many MiB costs much CPU time and memory. So a log directory unpacks one at a time, and such
/// a batch joins the queue only afterwards. Meanwhile the batches of other connections pass it.
/// </content>
public sealed partial class AppendQueue
{
    // The large batches, and those that must stay behind them.
    private readonly LinkedList<LeaderAppend> _putOff = [];
    private readonly LinkedList<LeaderAppend> _unpacking = [];
    private readonly Dictionary<object, int> _putOffCounts = [];
    private bool _isPreparing;

    /// <summary>Whether a batch still waits for its log directory's turn to unpack.</summary>
    public bool IsPutOff(LeaderAppend append)
    {
        lock (_lock)
        {
            return append.Node.List == _putOff;
        }
    }

    private static long ProducerIdOf(LeaderAppend append) =>
        RecordBatchHeader.TryRead(append.Records, out var header) ? header.ProducerId : -1;

    // A transaction's marker has no connection, and stays behind the batches of its producer.
    private bool MustBePutOff(LeaderAppend append) => append.Admission.IsPutOff
        || (_putOffCounts.Count > 0 && (_putOffCounts.ContainsKey(append.Connection ?? this)
            || (append.Connection is null && HasPutOff(ProducerIdOf(append)))));

    private bool HasPutOff(long producerId) => _unpacking.Concat(_putOff).Any(one => ProducerIdOf(one) == producerId);

    /// <returns>Whether the caller is to call <see cref="PrepareAllAsync"/>.</returns>
    private bool PutOff(LeaderAppend append)
    {
        _putOff.AddLast(append.Node);
        CountPutOff(append, +1);
        var wasIdle = !_isPreparing;
        _isPreparing = true;
        return wasIdle;
    }

    private void CountPutOff(LeaderAppend append, int change)
    {
        var key = append.Connection ?? this;
        if ((_putOffCounts[key] = _putOffCounts.GetValueOrDefault(key) + change) == 0)
        {
            _putOffCounts.Remove(key);
        }
    }

    private async Task PrepareAllAsync()
    {
        while (true)
        {
            var turn = await LargeTurn.TakeAsync(partition.Log.LargeBatches).ConfigureAwait(false);
            if (BeginUnpacking() is not { } append)
            {
                turn.Dispose();
                return;
            }

            await partition.Disk.RunAsync(DiskClass.Commit, () => Prepare(append, turn)).ConfigureAwait(false);

            // A repacked batch keeps the turn until it is written, so a slow disk cannot pile up such buffers.
            if (append.Turn is null)
            {
                turn.Dispose();
            }

            JoinQueue(append);
        }
    }

    private LeaderAppend? BeginUnpacking()
    {
        lock (_lock)
        {
            _isPreparing = _putOff.Count > 0;
            return MoveFirst(_putOff, _unpacking);
        }
    }

    private void Prepare(LeaderAppend append, LargeTurn turn)
    {
        try
        {
            append.Admission =
                partition.Log.Prepare(append.Records, append.Admission, turn.Reencoder, out var repacked);
            (turn.Repacked, append.Turn) = (repacked, repacked is null ? null : turn);
        }
        catch (Exception exception) when (partition.TryReportWaiterFault(exception))
        {
            Dismiss(append, new AppendOutcome(ErrorCode.UnknownServerError));
        }
    }

    private void JoinQueue(LeaderAppend append)
    {
        bool isDismissed;
        lock (_lock)
        {
            _unpacking.Remove(append.Node);
            CountPutOff(append, -1);
            isDismissed = append.IsDismissed;
            if (isDismissed)
            {
                _undecidedCount--;
            }
            else
            {
                _waiting.AddLast(append.Node);
            }
        }

        if (isDismissed)
        {
            Release(append);
        }

        Start();
    }
}
