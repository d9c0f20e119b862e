using System.Buffers;
using FastLog.Broker.Delayed;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using Microsoft.Extensions.ObjectPool;

namespace FastLog.Broker.Producers;

/// <content>The rare way: batches that memory could not take, as before a roll or in a topic without syncs.</content>
internal sealed partial class ProduceOperation
{
    /// <summary>
    /// The batches of a produce that wait for a disk. They stay in the blocks in which they were received. A slow disk
    /// only delays them. If it stands still, they end with the request's timeout, and may outlive the answer.
    /// </summary>
    private sealed class QueuedBatches : DelayedOperation
    {
        private const int LookPeriodMs = 250;
        private const int BatchesKeptMax = 1024;

        // Even a short request keeps a block.
        private const int ChargedBytesMin = 1024;

        private static readonly ObjectPool<QueuedBatches> Spare =
            ObjectPools.Of(() => new QueuedBatches(), keptMax: 1024);

        private static readonly AppendOutcome Hanging = new(
            ErrorCode.KafkaStorageError, new AppendResult { Message = "The disk of the partition does not respond." });

        private static readonly AppendOutcome TimedOut = Hanging with { Error = ErrorCode.RequestTimedOut };

        private static readonly AppendOutcome NotUnpacked = new(
            ErrorCode.RequestTimedOut,
            new AppendResult { Message = "The broker is busy decompressing large batches." });

        private readonly Lock _scheduling = new();
        private readonly SharedBlocks _blocks = new();

        // Those behind the count are free.
        private List<Batch?> _batches = [];
        private int _count;

        // The batches without an outcome, and one for the handler.
        private int _openCount;
        private ProduceOperation _produce = null!;
        private TimerWheel _wheel = null!;
        private long _queuedAtMs;
        private long _chargedBytes;

        private Connection Connection => _produce._context.Connection;

        private AppendRounds Rounds => _produce.IsInPass ? _produce._context.State.Rounds : field ??= new();

        /// <summary>Begins with the first batch of a produce that has to wait.</summary>
        public static QueuedBatches Rent(ProduceOperation produce, TimerWheel wheel, long batchBytes)
        {
            var queued = Spare.Get();
            queued.Begin(produce, wheel, batchBytes);
            return queued;
        }

        /// <summary>Takes a batch over, and gives a free one in its place if it has any.</summary>
        public Batch? Exchange(Batch batch)
        {
            if (_count == _batches.Count)
            {
                _batches.Add(null);
            }

            (var free, _batches[_count]) = (_batches[_count], batch);
            _count++;

            // Until the disk is done with the bytes.
            Hold();
            Interlocked.Increment(ref _openCount);
            return free;
        }

        public ReadOnlySequence<byte> Keep(in ReadOnlySequence<byte> records) => _blocks.Share(records);

        /// <summary>The batch stands in its partition's queue.</summary>
        public void OnAdded(Batch batch)
        {
            Rounds.Add(batch.Partition);
            RefuseIfHanging(batch);
        }

        public void OnReleased() => Release();

        /// <summary>The handler adds no more.</summary>
        public void End()
        {
            _produce._context.Response.MarkWaiting(RequestPhase.Disk);
            if (!_produce.IsInPass)
            {
                Rounds.Start();
            }

            LookLater();
            CountDown();
        }

        /// <summary>A batch has its outcome, or the handler is done. After the last of them the produce goes on.
        /// </summary>
        public void CountDown()
        {
            if (Interlocked.Decrement(ref _openCount) > 0)
            {
                return;
            }

            lock (_scheduling)
            {
                Release(_wheel.Cancel(this) ? 1 : 0);
            }

            // They are noted only now, because several threads may have decided them.
            for (var i = 0; i < _count; i++)
            {
                _batches[i]!.NoteInLoan();
            }

            Connection.Admission.ReleaseKept(_chargedBytes);
            _produce.OnAllDecided(waitedMs: _wheel.ElapsedMs() - _queuedAtMs);
            Release();
        }

        /// <summary>Looks at the disks of the batches that still wait.</summary>
        internal override void OnDeadline()
        {
            var isLate = _wheel.ElapsedMs() - _queuedAtMs >= _produce._timeoutMs;
            for (var i = 0; i < _count; i++)
            {
                var (batch, queue) = (_batches[i]!, _batches[i]!.Partition.Appends);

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
            for (var i = 0; i < _count; i++)
            {
                _batches[i]!.Clear();
            }

            _blocks.Release();
            _produce.Release();
            (_batches, _count, _produce, _wheel) = (_batches.Count > BatchesKeptMax ? [] : _batches, 0, null!, null!);
            Spare.Return(this);
        }

        private void Begin(ProduceOperation produce, TimerWheel wheel, long batchBytes)
        {
            BeginLife();
            produce.Hold();
            (_produce, _wheel, _openCount, _queuedAtMs) = (produce, wheel, 1, wheel.ElapsedMs());

            // A batch within one block is a plain slice of its memory, which only the frame can keep alive.
            var frameBytes = produce.IsInPass ? _blocks.Share(Connection.Frame).Length : batchBytes;
            _chargedBytes = Math.Max(frameBytes, ChargedBytesMin);
            Connection.Admission.ChargeKept(_chargedBytes);
        }

        // The batch that is being written waits on: its producer would send again what may be stored.
        private void RefuseIfHanging(Batch batch)
        {
            if (_produce._handler.HasSeveralDisks && batch.Partition.Appends is { IsHanging: true } queue)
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
                    _wheel.Schedule(this, LookPeriodMs);
                }
            }
        }
    }
}
