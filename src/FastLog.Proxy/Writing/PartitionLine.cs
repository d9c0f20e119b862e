using FastLog.Protocol;
using FastLog.Proxy.Bodies;
using FastLog.Records;
using Entry = FastLog.Protocol.Messages.ProduceResponse.PartitionProduceResponse;

namespace FastLog.Proxy.Writing;

/// <summary>Records that were handed in together, and whose caller waits until each has its result.</summary>
internal sealed class Delivery(int recordsCount, long deadline)
    : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
{
    private int _openCount = recordsCount;

    /// <summary>The timestamp from which on its records are given up.</summary>
    public long Deadline => deadline;

    public void Settle(SentRecord record, ProxyException? refusal)
    {
        record.Refusal = refusal;
        if (Interlocked.Decrement(ref _openCount) == 0)
        {
            SetResult();
        }
    }
}

/// <summary>
/// The records that one caller has for one partition, and what the leader's answers mean for them. Only one batch is
/// under way, and it is sent again unchanged. That keeps the order, and lets the leader find a duplicate.
/// </summary>
internal sealed class PartitionLine(int partition) : IDisposable
{
    private readonly LinkedList<(SentRecord Record, Delivery Delivery)> _waiting = new();
    private readonly List<(SentRecord Record, Delivery Delivery)> _batch = [];
    private readonly RecordBatchBuilder _builder = new();
    private ReadOnlyMemory<byte> _bytes;
    private int _recordsMax = int.MaxValue;
    private bool _mayBeStored;
    private (ErrorCode Code, string? Reason) _lastError = (ErrorCode.RequestTimedOut, null);

    public int Partition => partition;

    /// <summary>The producer id of its batches; null before the first.</summary>
    public ProducerSlot? Slot { get; set; }

    public bool IsEmpty => _batch.Count == 0 && _waiting.Count == 0;

    /// <summary>At least the size of the batch that <see cref="Choose"/> has chosen.</summary>
    public int BatchBytes { get; private set; }

    /// <summary>When that batch is given up: its newest record must have had its time too.</summary>
    public long Deadline => _batch[^1].Delivery.Deadline;

    public void Add(SentRecord record, Delivery delivery) => _waiting.AddLast((record, delivery));

    /// <summary>Chooses the records of the next batch, unless one is to be sent again. A record that is too large
    /// goes alone, and the leader refuses it.</summary>
    public void Choose(int bytesMax)
    {
        if (_batch.Count > 0)
        {
            return;
        }

        BatchBytes = RecordBatchHeader.SizeInBytes;
        while (_waiting.First?.Value is { Record.SizeBytes: var size } next
            && (_batch.Count == 0 || (BatchBytes + size <= bytesMax && _batch.Count < _recordsMax)))
        {
            _waiting.RemoveFirst();
            _batch.Add(next);
            BatchBytes += size;
        }
    }

    /// <summary>The bytes of that batch. It touches nothing that <see cref="Add"/> does.</summary>
    public ReadOnlyMemory<byte> Build(ProducerSlot slot)
    {
        if (_bytes.IsEmpty)
        {
            _builder.Begin(producerId: slot.ProducerId, producerEpoch: slot.Epoch, baseSequence: slot.Sequence);
            foreach (var (record, _) in _batch)
            {
                var (key, value) = (record.Key.Bytes, record.Value.Bytes);
                _builder.TryAppend(
                    record.TimestampMs!.Value,
                    key.GetValueOrDefault().Span,
                    key is null,
                    value.GetValueOrDefault().Span,
                    value is null,
                    record.Headers);
            }

            _bytes = _builder.Build();
        }

        return _bytes;
    }

    /// <summary>Takes what has become of the batch.</summary>
    /// <param name="answer">The leader's answer, or one that only has the error why none came.</param>
    /// <param name="isSent">Whether the leader may have got the batch.</param>
    /// <returns>Whether to pause before the next attempt.</returns>
    public bool Settle(Entry answer, bool isSent)
    {
        var error = answer.ErrorCode;
        if (error == ErrorCode.None)
        {
            Accept(answer);
            return false;
        }

        var isOutOfStep = error
            is ErrorCode.OutOfOrderSequenceNumber or ErrorCode.UnknownProducerId or ErrorCode.InvalidProducerEpoch;
        var blamesRecords = answer.RecordErrors.Count > 0 || error is ErrorCode.MessageTooLarge
            or ErrorCode.RecordListTooLarge or ErrorCode.InvalidRecord or ErrorCode.InvalidTimestamp;
        _lastError = (error, answer.ErrorMessage);
        if (error.IsRetriable() && !isOutOfStep && !blamesRecords)
        {
            // The leader refuses for too few replicas before it appends. With other errors nobody can tell.
            _mayBeStored |= isSent && error != ErrorCode.NotEnoughReplicas;
            return true;
        }

        // A batch that may be stored must not be sent in another form.
        if (_mayBeStored || !(isOutOfStep || blamesRecords))
        {
            GiveUpBatch();
            return false;
        }

        var blamed = answer.RecordErrors.DistinctBy(one => one.BatchIndex).ToDictionary(one => one.BatchIndex);
        _recordsMax = blamesRecords && blamed.Count == 0 ? Math.Max(1, _batch.Count / 2) : _recordsMax;
        foreach (var (index, (record, delivery)) in _batch.Index().Reverse())
        {
            // The batch may have the records of other requests too, which must not fail with the one that is wrong.
            if (blamed.TryGetValue(index, out var one) || (blamesRecords && _batch.Count == 1))
            {
                delivery.Settle(record, ProxyException.Of(error, one?.BatchIndexErrorMessage ?? answer.ErrorMessage));
            }
            else
            {
                _waiting.AddFirst((record, delivery));
            }
        }

        EndBatch(isStored: false);
        return isOutOfStep;
    }

    /// <summary>Fails the records whose deadline is before that time.</summary>
    public void Expire(long timestamp, (ErrorCode Code, string Reason)? cause = null)
    {
        _lastError = cause ?? _lastError;
        if (_batch.Count > 0 && Deadline < timestamp)
        {
            GiveUpBatch();
        }

        for (ProxyException? refusal = null; _waiting.First?.Value is var (record, delivery)
            && delivery.Deadline < timestamp; _waiting.RemoveFirst())
        {
            delivery.Settle(record, refusal ??= ProxyException.Of(_lastError.Code, _lastError.Reason));
        }
    }

    public void Dispose() => _builder.Dispose();

    private void Accept(Entry answer)
    {
        foreach (var (index, (record, delivery)) in _batch.Index())
        {
            record.Offset = answer.BaseOffset + index;
            record.TimestampMs = answer.LogAppendTimeMs >= 0 ? answer.LogAppendTimeMs : record.TimestampMs;
            delivery.Settle(record, null);
        }

        _recordsMax = (int)Math.Min(2L * _recordsMax, int.MaxValue);
        _lastError = (ErrorCode.RequestTimedOut, null);
        EndBatch(isStored: true);
    }

    private void GiveUpBatch()
    {
        var (code, reason) = _lastError;
        var refusal = ProxyException.Of(code, reason);
        refusal = _mayBeStored
            ? new(refusal.Error, $"{refusal.Message.TrimEnd('.')}. The record may have been stored all the same.")
            : refusal;
        _batch.ForEach(one => one.Delivery.Settle(one.Record, refusal));
        EndBatch(isStored: false);
    }

    private void EndBatch(bool isStored)
    {
        if (isStored)
        {
            Slot!.Advance(_batch.Count);
        }
        else
        {
            Slot?.Restart();
            Slot = Slot is { IsUsedUp: true } ? null : Slot;
        }

        _batch.Clear();
        (_bytes, _mayBeStored) = (default, false);
    }
}
