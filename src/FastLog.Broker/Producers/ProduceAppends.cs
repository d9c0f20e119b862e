using System.Buffers;
using FastLog.Broker.Authorization;
using FastLog.Broker.Delayed;
using FastLog.Broker.Memory;
using FastLog.Broker.Requests;
using FastLog.Broker.Transactions;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using Entry = FastLog.Protocol.Messages.ProduceResponse.PartitionProduceResponse;

namespace FastLog.Broker.Producers;

/// <summary>
/// One produce until each of its batches is in its log or refused; then its <see cref="ProduceOperation"/> starts.
/// Batches that wait for a disk stay in the blocks in which they were received. A slow disk only delays them. If it
/// stands still, they end with the request's timeout.
/// </summary>
internal sealed class ProduceAppends(OperationPool<ProduceAppends> pool, TimerWheel wheel, BatchOrder order)
    : DelayedOperation
{
    private const short AcksAll = -1;
    private const int LookPeriodMs = 250;
    private const int BatchesKeptMax = 1024;

    // Even a short request keeps a block.
    private const int ChargedBytesMin = 1024;

    private static readonly AppendOutcome Hanging = new(
        ErrorCode.KafkaStorageError, new AppendResult { Message = "The disk of the partition does not respond." });

    private static readonly AppendOutcome TimedOut = Hanging with { Error = ErrorCode.RequestTimedOut };

    private static readonly AppendOutcome NotUnpacked = new(
        ErrorCode.RequestTimedOut, new AppendResult { Message = "The broker is busy decompressing large batches." });

    // Producers come again for this error, and know that the batch is not stored.
    private static readonly AppendOutcome NoRoom = new(
        ErrorCode.NotEnoughReplicas, new AppendResult { Message = ClientRoom.ProducerMessage });

    private readonly BatchOrder _order = order;
    private readonly Lock _scheduling = new();
    private readonly SharedBlocks _blocks = new();
    private readonly List<DiskLoan> _loans = [];

    // The queued batches come first. The one behind them serves all that are decided at once.
    private List<Batch> _batches = [];
    private int _queuedCount;

    // The queued batches without an outcome, and one for the handler.
    private int _openCount;
    private RequestContext _context;
    private ProduceOperation _operation = null!;
    private DiskIntakes _intakes = null!;
    private StateBudget? _budget;
    private int _timeoutMs;
    private long _queuedAtMs;
    private long _chargedBytes;
    private bool _hasFailed;
    private bool _isAbandoned;

    public ref readonly RequestContext Context => ref _context;

    public ProduceResponse Response => _operation.Response;

    public short Acks { get; private set; }

    public bool IsTransactional { get; private set; }

    public ProduceAdmission Admission { get; set; } = ProduceAdmission.Known;

    /// <summary>The topics that are not written to; null for none.</summary>
    public ProduceRefusals? Refusals { get; set; }

    /// <summary>The batches that wait for the schema registry; null for none.</summary>
    public List<ProduceHandler.DoubtedBatch>? Doubted { get; set; }

    /// <summary>Whether a hanging disk refuses batches at once, so that the connection goes on for others.</summary>
    public bool HasSeveralDisks { get; set; }

    /// <summary>Whether the handler still runs in the pass of the read loop, which has the request's bytes.</summary>
    private bool IsInPass { get; set; }

    private AppendRounds Rounds => IsInPass ? _context.State.Rounds : field ??= new();

    /// <summary>Begins a new life for one request.</summary>
    public void Begin(
        in RequestContext context, ProduceRequest request, ProduceOperation operation, DiskIntakes intakes)
    {
        BeginLife();
        operation.Begin(context, request.Acks);
        (_context, _operation, _intakes, _timeoutMs) = (context, operation, intakes, request.TimeoutMs);
        (Acks, IsTransactional, _budget) = (request.Acks, request.TransactionalId is not null, context.State.Budget);
        (_openCount, _hasFailed, _isAbandoned, IsInPass) = (1, false, false, true);
    }

    /// <summary>The handler goes on later, with a copy of the bytes.</summary>
    public void PutOff()
    {
        IsInPass = false;
        _context.Response.MarkWaiting();
    }

    /// <summary>Has a batch appended, behind all that its partition was given before.</summary>
    public void Append(Partition partition, in SentBatch sent, in ReadOnlySequence<byte> records, Entry entry)
    {
        if (_queuedCount == _batches.Count)
        {
            _batches.Add(new Batch(this) { Origin = AppendOrigin.Client });
        }

        var batch = _batches[_queuedCount];
        batch.Begin(partition, sent, entry, Acks == 0 ? null : _operation.AddWait(partition, entry));
        (batch.Records, batch.Guard, batch.IsAcksAll) = (records, Admission.GuardOf(partition), Acks == AcksAll);
        batch.Connection = _context.Connection;
        batch.Loan = partition.SyncsBeforeAck ? LoanFor(partition) : null;
        batch.Loan?.Bytes += records.Length;
        if (partition.Appends.Add(batch))
        {
            Rounds.Add(partition);
            RefuseIfHanging(batch);
        }
        else
        {
            batch.NoteInLoan();
        }
    }

    /// <summary>Says in a batch's entry why its partition has not seen it.</summary>
    public void Refuse(
        string topic,
        Entry entry,
        ErrorCode error,
        string? message = null,
        IReadOnlyList<AppendRecordError>? records = null)
    {
        _operation.Refuse(entry, error, message, records);
        Count(topic, ReadOnlySequence<byte>.Empty, entry);
    }

    /// <summary>The handler is done, and must not touch this any more.</summary>
    public void End()
    {
        foreach (var loan in _loans)
        {
            loan.Writer.Intake.Open(loan);
        }

        if (_queuedCount > 0)
        {
            _context.Response.MarkWaiting();
            if (!IsInPass)
            {
                Rounds.Start();
            }

            LookLater();
        }

        CountDown();
    }

    /// <summary>The handler has failed, and closes the connection itself.</summary>
    public void Abandon()
    {
        _isAbandoned = true;
        End();
    }

    /// <summary>Looks at the disks of the batches that still wait.</summary>
    internal override void OnDeadline()
    {
        var isLate = wheel.ElapsedMs() - _queuedAtMs >= _timeoutMs;
        for (var i = 0; i < _queuedCount; i++)
        {
            var (batch, queue) = (_batches[i], _batches[i].Partition.Appends);
            // Its round may hang in another partition.
            queue.Start();
            RefuseIfHanging(batch);
            if (isLate && queue.IsHeldUp)
            {
                queue.Dismiss(batch, TimedOut);
            }
            else if (isLate && queue.IsPutOff(batch))
            {
                queue.Dismiss(batch, NotUnpacked);
            }
        }

        LookLater();
        Release();
    }

    private protected override void ReturnToPool()
    {
        for (var i = 0; i < Math.Min(_queuedCount + 1, _batches.Count); i++)
        {
            _batches[i].Clear();
        }

        _blocks.Release();
        _batches = _batches.Count > BatchesKeptMax ? [] : _batches;
        (_queuedCount, _context, _operation) = (0, default, null!);
        (Admission, Refusals, Doubted) = (ProduceAdmission.Known, null, null);
        pool.Return(this);
    }

    private DiskLoan LoanFor(Partition partition)
    {
        var disk = partition.Disk;
        foreach (var loan in _loans)
        {
            if (loan.Writer.Intake.Disk == disk)
            {
                return loan;
            }
        }

        _loans.Add(DiskLoan.Rent(_intakes.WriterOf(_context, disk)));
        return _loans[^1];
    }

    private void HandOverLoans()
    {
        // Queued batches are noted only now, because several threads may have decided them.
        for (var i = 0; i < _queuedCount; i++)
        {
            _batches[i].NoteInLoan();
        }

        _loans.ForEach(static loan => loan.CloseWhenCommitted());
        _loans.Clear();
    }

    // The batch that is being written waits on: its producer would send again what may be stored.
    private void RefuseIfHanging(Batch batch)
    {
        if (HasSeveralDisks && batch.Partition.Appends is { IsHanging: true } queue)
        {
            queue.Dismiss(batch, Hanging, evenIfBegun: false);
        }
    }

    private void LookLater()
    {
        lock (_scheduling)
        {
            if (Volatile.Read(ref _openCount) > 0)
            {
                Hold();
                wheel.Schedule(this, LookPeriodMs);
            }
        }
    }

    private ReadOnlySequence<byte> Keep(in ReadOnlySequence<byte> records)
    {
        if (_queuedCount++ == 0)
        {
            // A batch within one block is a plain slice of its memory, which only the frame can keep alive.
            var frameBytes = IsInPass ? _blocks.Share(_context.Connection.Frame).Length : records.Length;
            (_chargedBytes, _queuedAtMs) = (Math.Max(frameBytes, ChargedBytesMin), wheel.ElapsedMs());
            _context.Connection.Queue.ChargeKept(_chargedBytes);
        }

        // Once until the outcome is told, and once until the disk is done with the bytes.
        Hold();
        Hold();
        Interlocked.Increment(ref _openCount);
        return _blocks.Share(records);
    }

    private void Count(string topic, in ReadOnlySequence<byte> records, Entry entry)
    {
        _context.State.Traffic?.CountProduce(topic, records, entry.ErrorCode);
        if (entry.ErrorCode != ErrorCode.None)
        {
            _hasFailed = true;
        }
    }

    private void CountDown()
    {
        if (Interlocked.Decrement(ref _openCount) == 0)
        {
            HandOverLoans();
            Answer(waitedMs: _queuedCount > 0 ? EndWaiting() : 0);
        }

        Release();
    }

    private long EndWaiting()
    {
        lock (_scheduling)
        {
            Release(wheel.Cancel(this) ? 1 : 0);
        }

        _context.Connection.Queue.ReleaseKept(_chargedBytes);
        return wheel.ElapsedMs() - _queuedAtMs;
    }

    private void Answer(long waitedMs)
    {
        if (_isAbandoned)
        {
            _operation.Abandon();
        }
        else if (Acks != 0)
        {
            _operation.Start((int)Math.Max(0, _timeoutMs - waitedMs));
        }
        else if (_hasFailed)
        {
            // acks=0 has no answer to carry an error: the closed connection tells the client to look again.
            _operation.Abandon();
            _context.Response.CloseConnection("a produce with acks=0 failed");
        }
        else
        {
            _operation.Abandon();
            _context.Response.CompleteWithoutResponse();
        }
    }

    private sealed class Batch(ProduceAppends produce) : LeaderAppend
    {
        private SentBatch _sent;
        private Entry _entry = null!;
        private PendingWrite? _wait;
        private long? _endOffset;
        private bool _isQueued;
        private bool _isKeptBack;

        // Of a producer that the partition does not know yet.
        private ClientRoom? _room;

        public Partition Partition { get; private set; } = null!;

        /// <summary>Where its bytes count; null for a topic without syncs.</summary>
        public DiskLoan? Loan { get; set; }

        public void Begin(Partition partition, in SentBatch sent, Entry entry, PendingWrite? wait) =>
            (Partition, _sent, _entry, _wait, _isQueued, _isKeptBack) = (partition, sent, entry, wait, false, false);

        public void Clear() => (Partition, _sent, _entry, _wait, Records, Loan, Connection) =
            (null!, default, null!, null, default, null, null);

        public void NoteInLoan()
        {
            if (_endOffset is { } endOffset)
            {
                Loan?.NoteAppended(Partition, endOffset, Records.Length);
            }
        }

        public override AppendOutcome? FindRefusal()
        {
            var error = produce._order.Check(_sent, Partition);
            _isKeptBack = error != ErrorCode.None;
            if (_isKeptBack)
            {
                return new AppendOutcome(error, new AppendResult { Message = BatchOrder.Message });
            }

            _room = IsOfNewProducer() ? produce._context.Room : null;

            // A transaction's marker would add the producer anyway, and consumers wait while the transaction is open.
            var hasRoom = _sent.Header.IsTransactional
                || _room is null
                || _room.AdmitsProducer(Partition.Topic, Partition.Replica.Image.Replicas, _sent.Header.ProducerId);
            return hasRoom ? null : NoRoom;
        }

        public override void OnQueued() => (Records, _isQueued) = (produce.Keep(Records), true);

        public override void OnDecided(ErrorCode error)
        {
            if (!_isKeptBack)
            {
                produce._order.Note(_sent, error);
            }

            if (error == ErrorCode.None)
            {
                _room?.AddProducer(Partition.Topic, _sent.Header.ProducerId);
            }

            _room = null;
        }

        public override void OnDone(in AppendOutcome outcome)
        {
            var isWritten = outcome.Error == ErrorCode.None && !outcome.Appended.IsDuplicate;
            _endOffset = isWritten ? outcome.Appended.LastOffset + 1 : null;
            produce._operation.Fill(_entry, Partition, outcome);
            produce.Count(Partition.Topic, Records, _entry);
            if (isWritten)
            {
                produce._context.State.Usage?.CountRecords(
                    UsageKind.Written, Partition, Records.Length, _sent.Header.RecordsCount);
            }

            Partition.Settle(_wait, outcome, Origin, IsAcksAll);
            if (_isQueued)
            {
                produce.CountDown();
            }
        }

        public override void OnReleased() => produce.Release();

        // A producer begins with sequence 0, unless the log has forgotten it. The census finds those.
        private bool IsOfNewProducer() =>
            _sent.Header.HasProducerId
            && produce._budget is { } budget
            && (_sent.Header.BaseSequence == 0 || budget.IsShort)
            && !Partition.Replica.Log.KnowsProducer(_sent.Header.ProducerId);
    }
}
