using System.Buffers;
using FastLog.Broker.Authorization;
using FastLog.Broker.Memory;
using FastLog.Broker.Transactions;
using FastLog.Protocol;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using Entry = FastLog.Protocol.Messages.ProduceResponse.PartitionProduceResponse;

namespace FastLog.Broker.Producers;

/// <content>The batches on their way into the logs. As a rule each goes to memory within its call.</content>
internal sealed partial class ProduceOperation
{
    // Producers come again for this error, and know that the batch is not stored.
    private static readonly AppendOutcome NoRoom = new(
        ErrorCode.NotEnoughReplicas, new AppendResult { Message = ClientRoom.ProducerMessage });

    private readonly List<DiskLoan> _loans = [];
    private ProduceHandler _handler = null!;
    private ProduceTally _tally;

    // It serves all batches that are decided at once.
    private Batch? _spare;
    private QueuedBatches? _queued;
    private bool _hasFailed;
    private bool _isAbandoned;

    public bool IsTransactional { get; private set; }

    public ProduceAdmission Admission { get; set; } = ProduceAdmission.Known;

    /// <summary>The topics that are not written to; null for none.</summary>
    public ProduceRefusals? Refusals { get; set; }

    /// <summary>The batches that wait for the schema registry; null for none.</summary>
    public List<ProduceHandler.DoubtedBatch>? Doubted { get; set; }

    /// <summary>Whether the handler still runs in the pass of the read loop, which has the request's bytes.</summary>
    private bool IsInPass { get; set; }

    /// <summary>The handler is about to append, and then calls <see cref="End"/>.</summary>
    public void BeginAppends(ProduceHandler handler, bool isTransactional) =>
        (_handler, IsTransactional, _tally) = (handler, isTransactional, new(_context.State));

    /// <summary>The handler goes on later, with a copy of the bytes.</summary>
    public void PutOff()
    {
        IsInPass = false;
        _context.Response.MarkWaiting();
    }

    /// <summary>Has a batch appended, behind all that its partition was given before.</summary>
    public void Append(Partition partition, in SentBatch sent, in ReadOnlySequence<byte> records, Entry entry)
    {
        var batch = _spare ??= new() { Origin = AppendOrigin.Client };
        batch.Begin(this, partition, sent, records, entry);
        if (partition.Appends.Add(batch))
        {
            _queued!.OnAdded(batch);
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
        Refuse(entry, error, message, records);
        _tally.AddRefused(topic, entry.ErrorCode);
    }

    /// <summary>The handler is done, and must not touch this any more.</summary>
    public void End()
    {
        _tally.End();
        foreach (var loan in _loans)
        {
            loan.IsDecided = _queued is null;
            loan.Writer.Intake.Open(loan);
        }

        if (_queued is { } queued)
        {
            queued.End();
            return;
        }

        _loans.Clear();
        Start(waitedMs: 0);
    }

    /// <summary>The handler has failed, and closes the connection itself.</summary>
    public void Abandon()
    {
        _isAbandoned = true;
        End();
    }

    // Several threads may do this, each for its own entry.
    private void Refuse(Entry entry, ErrorCode error, string? message, IReadOnlyList<AppendRecordError>? records)
    {
        Fail(entry, error);
        (entry.LogStartOffset, entry.ErrorMessage, _hasFailed) = (-1, message, true);
        foreach (var blamed in records ?? [])
        {
            var recordError = entry.RecordErrors.Add();
            recordError.BatchIndex = blamed.RecordIndex;
            recordError.BatchIndexErrorMessage = blamed.Message;
        }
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

        _loans.Add(DiskLoan.Rent(_handler.Intakes.WriterOf(_context, disk)));
        return _loans[^1];
    }

    private ReadOnlySequence<byte> Queue(Batch batch)
    {
        _queued ??= QueuedBatches.Rent(this, wheel, batch.Records.Length);
        _spare = _queued.Exchange(batch);
        return _queued.Keep(batch.Records);
    }

    private void OnAllDecided(long waitedMs)
    {
        _loans.ForEach(static loan => loan.Writer.Intake.NoteDecided(loan));
        _loans.Clear();
        Start(waitedMs);
    }

    private sealed class Batch : LeaderAppend
    {
        private ProduceOperation _produce = null!;
        private SentBatch _sent;
        private Entry _entry = null!;
        private PendingWrite? _wait;
        private long _bytes;
        private long _endOffset;
        private bool _isQueued;
        private bool _isKeptBack;

        // Where its bytes count; null for a topic without syncs.
        private DiskLoan? _loan;

        // Of a producer that the partition does not know yet.
        private ClientRoom? _room;

        public Partition Partition { get; private set; } = null!;

        public void Begin(
            ProduceOperation produce,
            Partition partition,
            in SentBatch sent,
            in ReadOnlySequence<byte> records,
            Entry entry)
        {
            _sent = sent;
            Records = records;
            (_produce, Partition, _entry, _bytes) = (produce, partition, entry, records.Length);
            (_endOffset, _isQueued, _isKeptBack) = (0, false, false);
            (Guard, IsAcksAll) = (produce.Admission.GuardOf(partition), produce.Acks == AcksAll);
            Connection = produce._context.Connection;
            _loan = partition.SyncsBeforeAck ? produce.LoanFor(partition) : null;
            _loan?.Bytes += _bytes;
            _wait = produce.Acks == 0 ? null : produce.AddWait(partition, entry);
        }

        public void Clear()
        {
            (_produce, Partition, _sent, _entry) = (null!, null!, default, null!);
            (_wait, _loan, Records, Connection) = (null, null, default, null);
        }

        public void NoteInLoan()
        {
            if (_endOffset > 0)
            {
                _loan?.NoteAppended(Partition, _endOffset, _bytes);
            }
        }

        public override bool IsRefused(out AppendOutcome refusal)
        {
            var error = _produce._handler.Order.Check(_sent, Partition);
            _isKeptBack = error != ErrorCode.None;
            if (_isKeptBack)
            {
                refusal = new(error, new AppendResult { Message = BatchOrder.Message });
                return true;
            }

            _room = IsOfNewProducer() ? _produce._context.Room : null;

            // A transaction's marker would add the producer anyway, and consumers wait while the transaction is open.
            var hasRoom = _sent.Header.IsTransactional || _room is null
                || _room.AdmitsProducer(Partition.Topic, Partition.Replica.Image.Replicas, _sent.Header.ProducerId);
            refusal = hasRoom ? default : NoRoom;
            return !hasRoom;
        }

        public override void OnQueued() => (Records, _isQueued) = (_produce.Queue(this), true);

        public override void OnDecided(ErrorCode error)
        {
            if (!_isKeptBack)
            {
                _produce._handler.Order.Note(_sent, error);
            }

            if (error == ErrorCode.None)
            {
                _room?.AddProducer(Partition.Topic, _sent.Header.ProducerId);
            }

            _room = null;
        }

        public override void OnDone(in AppendOutcome outcome)
        {
            if (_isQueued)
            {
                OnDoneLater(outcome);
            }
            else
            {
                Tell(outcome, ref _produce._tally);
            }
        }

        public override void OnReleased() => _produce._queued!.OnReleased();

        // This may be any thread, and the handler may still be counting other batches.
        private void OnDoneLater(in AppendOutcome outcome)
        {
            var tally = new ProduceTally(_produce._context.State);
            Tell(outcome, ref tally);
            tally.End();
            _produce._queued!.CountDown();
        }

        private void Tell(in AppendOutcome outcome, ref ProduceTally tally)
        {
            var appended = outcome.Appended;
            if (outcome.Error == ErrorCode.None)
            {
                (_entry.BaseOffset, _entry.LogAppendTimeMs) = (appended.BaseOffset, appended.LogAppendTimeMs);
                _entry.LogStartOffset =
                    Partition.Replica.Remote is null ? appended.LogStartOffset : Partition.LogStartOffset;
                _endOffset = appended.IsDuplicate ? 0 : appended.LastOffset + 1;
                tally.AddStored(Partition, _bytes, _sent.Header.RecordsCount, appended.IsDuplicate);
            }
            else
            {
                _produce.Refuse(_entry, outcome.Error, appended.Message, appended.RecordErrors);
                tally.AddRefused(Partition.Topic, _entry.ErrorCode);
            }

            Partition.Settle(_wait, outcome, Origin, IsAcksAll);
        }

        // A producer begins with sequence 0, unless the log has forgotten it. The census finds those.
        private bool IsOfNewProducer() =>
            _sent.Header.HasProducerId && _produce._context.State.Budget is { } budget
            && (_sent.Header.BaseSequence == 0 || budget.IsShort)
            && !Partition.Log.KnowsProducer(_sent.Header.ProducerId);
    }
}
