using FastLog.Broker.Delayed;
using FastLog.Broker.Requests;
using FastLog.Broker.Topics;
using FastLog.Broker.Transactions;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using Entry = FastLog.Protocol.Messages.ProduceResponse.PartitionProduceResponse;

namespace FastLog.Broker.Producers;

/// <summary>
/// A produce from its first batch to its answer, which waits until the records are durable (acks=1) or below the high
/// watermark (acks=all). Its response is built while appending; a partition that fails only changes its own entry, and
/// so does one whose other replicas are late. Records that are here are never called late for this broker's own disk:
/// the client would send again what is stored.
/// </summary>
internal sealed partial class ProduceOperation(
    OperationPool<ProduceOperation> pool, TimerWheel wheel, LeaderHints? hints = null)
    : DelayedOperation
{
    // One huge request shall not occupy memory for ever.
    private const int WaitsKeptMax = 4096;

    // What a partition keeps while it waits: its entry in the response, and its place among the waiters.
    private const int WaitBytes = 512;
    private const short AcksAll = -1;
    private const short StorageErrorVersionMin = 4;

    private readonly ProduceResponse _response = new();
    private List<PartitionWait> _waits = [];
    private int _waitCount;
    private PartitionWait? _lastSettled;
    private int _timeoutMs;

    // Partitions count it down while others are still appended to; it is below 0 until Start adds how many there are.
    private int _pendingCount;
    private bool _hasDeadline;
    private bool _isLedElsewhere;
    private RequestContext _context;

    /// <summary>The response under construction; only the handler that rented the operation adds to it.</summary>
    public ProduceResponse Response => _response;

    public ref readonly RequestContext Context => ref _context;

    public short Acks { get; private set; }

    /// <summary>Begins a new life for one request.</summary>
    public void Begin(in RequestContext context, short acks, int timeoutMs)
    {
        BeginLife();
        (_context, Acks, _timeoutMs) = (context, acks, timeoutMs);
        _response.Reset();
        (_waitCount, _pendingCount, _lastSettled) = (0, 0, null);
        (_hasDeadline, _isLedElsewhere, _hasFailed, _isAbandoned, IsInPass) = (false, false, false, false, true);
    }

    /// <summary>The answer waits until what this returns is settled.</summary>
    public PendingWrite AddWait(Partition partition, Entry entry)
    {
        if (_waitCount == _waits.Count)
        {
            _waits.Add(new PartitionWait(this));
        }

        _hasDeadline |= Acks == AcksAll && DependsOnOthers(partition);
        var wait = _waits[_waitCount++];
        (wait.Partition, wait.Entry) = (partition, entry);
        wait.FollowerMark = partition.MarkFollowerWait(Acks == AcksAll);
        return wait;
    }

    /// <summary>
    /// Other replicas have had their time. Partitions that depend on nobody but this broker's disk are waited for on.
    /// </summary>
    internal override void OnDeadline()
    {
        for (var i = 0; i < _waitCount; i++)
        {
            var wait = _waits[i];
            if (DependsOnOthers(wait.Partition) && wait.Partition.RemoveWaiter(wait) > 0)
            {
                wait.OnSettled(ErrorCode.RequestTimedOut);
            }
        }

        Release();
    }

    private protected override void ReturnToPool()
    {
        for (var i = 0; i < _waitCount; i++)
        {
            (_waits[i].Partition, _waits[i].Entry) = (null!, null!);
        }

        if (_waits.Count > WaitsKeptMax)
        {
            _waits = [];
        }

        _spare?.Clear();
        (_context, _tally, _queued) = (default, default, null);
        (Admission, Refusals, Doubted) = (ProduceAdmission.Known, null, null);
        pool.Return(this);
    }

    private static bool DependsOnOthers(Partition partition) => partition.ReplicasCount > 1;

    /// <summary>Every batch is appended or refused: answers at once when nothing is left to wait for.</summary>
    /// <param name="waitedMs">How much of the request's timeout a disk has used up.</param>
    private void Start(long waitedMs)
    {
        if (Acks == 0 && !_isAbandoned)
        {
            EndWithoutAnswer();
            return;
        }

        // One extra pending keeps a partition from answering before the count down below.
        if (Interlocked.Add(ref _pendingCount, _waitCount + 1) > 1 && !_isAbandoned)
        {
            _context.Response.MarkWaiting(RequestPhase.Disk);
            if (_hasDeadline)
            {
                _context.Response.MarkStored((long)_waitCount * WaitBytes);
                Hold();
                wheel.Schedule(this, Math.Max(0, _timeoutMs - waitedMs));
            }
        }

        CountDown();
    }

    private void EndWithoutAnswer()
    {
        if (_hasFailed)
        {
            // acks=0 has no answer to carry an error: the closed connection tells the client to look again.
            (_context.Connection.State as ConnectionState)?.Trouble
                ?.OnErrors(_context.Connection, _response, isSent: false);
            _context.Response.CloseConnection("a produce with acks=0 failed");
        }
        else
        {
            _context.Response.CompleteWithoutResponse();
        }

        Release();
    }

    /// <summary>A partition has settled, or the appends are done: the last of them answers.</summary>
    private void CountDown()
    {
        if (Interlocked.Decrement(ref _pendingCount) == 0)
        {
            if (!_isAbandoned)
            {
                Answer();
            }

            Release();
        }
    }

    private void Answer()
    {
        if (_hasDeadline && wheel.Cancel(this))
        {
            Release();
        }

        NoteWait();
        var wasHeldInVain = false;
        for (var i = 0; i < _waitCount; i++)
        {
            if (_waits[i].Error != ErrorCode.None)
            {
                wasHeldInVain |= WasHeldInVain(_waits[i]);
                Fail(_waits[i].Entry, _waits[i].Error);
            }
        }

        // The answers behind this one may have lone acknowledgements too, and can no longer be changed.
        if (wasHeldInVain && _context.Connection.Queue.HasReadyBehind(_context.Response))
        {
            _context.Response.CloseConnection(
                "this broker may have been replaced as leader while answers waited, so the client must send again");
            return;
        }

        if (_isLedElsewhere)
        {
            WithdrawLoneAcks();
            SendElsewhere();
        }

        _context.RespondOrClose(_response);
    }

    // The partition that settled last has kept the answer waiting.
    private void NoteWait()
    {
        if (_lastSettled is not { } last)
        {
            return;
        }

        var response = _context.Response;
        response.Topic = last.Partition.Topic;
        if (DependsOnOthers(last.Partition) && (long)response.EndWaiting().TotalMilliseconds is > 0 and var waitedMs
            && last.Partition.MeasureFollowerWait(Acks == AcksAll, last.FollowerMark, waitedMs) is var wait
            && wait is { Ms: > 0, FollowerId: >= 0 })
        {
            response.MarkWaitedFor(wait.FollowerId, Math.Min(wait.Ms, waitedMs));
        }
    }

    // The records were appended with acks=1, and then refused by a leader that has lost its followers.
    private bool WasHeldInVain(PartitionWait wait) => Acks != AcksAll && wait.Entry.ErrorCode == ErrorCode.None
        && LeaderHints.Helps(wait.Error)
        && wait.Partition.HasLostFollowers;

    // The answer may have waited for seconds with a partition that was then refused. The others were acknowledged by
    // this disk alone, and a leader that nobody follows any more is about to lose them.
    private void WithdrawLoneAcks()
    {
        foreach (var wait in _waits.Take(_waitCount))
        {
            if (wait.Error == ErrorCode.None
                && wait.Partition.HighWatermark <= wait.Entry.BaseOffset
                && wait.Partition.HasLostFollowers)
            {
                Fail(wait.Entry, ErrorCode.NotLeaderOrFollower);
            }
        }
    }

    private void SendElsewhere()
    {
        var waits = _waits.Take(_waitCount).Where(wait => LeaderHints.Helps(wait.Error)).ToList();

        // A replica learns of its new leader, and ends the waits, just before the image shows it.
        hints?.AddTo(_response, _context, entry => waits.Find(wait => wait.Entry == entry)?.Partition.Replica.Image);
        waits.ForEach(wait => LeaderHints.CloseIfTurnedAway(wait.Partition, _context));
    }

    private void Fail(Entry entry, ErrorCode error)
    {
        // KAFKA_STORAGE_ERROR came with version 4.
        entry.ErrorCode = error == ErrorCode.KafkaStorageError && _context.Version < StorageErrorVersionMin
            ? ErrorCode.NotLeaderOrFollower
            : error;
        entry.BaseOffset = -1;
        entry.LogAppendTimeMs = -1;
        if (LeaderHints.Helps(entry.ErrorCode))
        {
            _isLedElsewhere = true;
        }
    }

    /// <summary>
    /// Each entry waits for itself, so none counts as durable by another's success. Its error reaches the entry only
    /// with the answer, since the handler may still be filling that.
    /// </summary>
    private sealed class PartitionWait(ProduceOperation operation) : PendingWrite
    {
        public Partition Partition { get; set; } = null!;

        public Entry Entry { get; set; } = null!;

        /// <summary>See <see cref="Partition.MarkFollowerWait"/>.</summary>
        public long FollowerMark { get; set; }

        public ErrorCode Error { get; private set; }

        public override void OnSettled(ErrorCode error)
        {
            (Error, operation._lastSettled) = (error, this);
            operation.CountDown();
        }
    }
}
