using FastLog.Records;

namespace FastLog.Storage.Tests;

/// <content>Transactions, each of a producer of its own, so that the model's batches alone tell its outcome.</content>
internal sealed partial class FuzzedLog
{
    /// <summary>Begins a transaction, adds to an open one, or ends that.</summary>
    public void Transact()
    {
        var open = ReadTransactions().Where(one => one.Value.Marker is null).Select(one => one.Value.Last).ToList();
        var last = open.Count > 0 && random.Next(3) > 0 ? open[random.Next(open.Count)] : (RecordBatchHeader?)null;
        var isMarker = last is not null && random.Next(4) > 0;
        var batch = isMarker
            ? TestBatches.MakeMarker(last!.Value.ProducerId, 0, committed: random.Next(3) == 0, coordinatorEpoch: 1)
            : TestBatches.Make(
                text: NextText(),
                timestampMs: stand.Clock.NowMs,
                producerId: last?.ProducerId ?? _nextProducer++,
                producerEpoch: 0,
                baseSequence: last?.LastSequence + 1 ?? 0,
                isTransactional: true);
        var offset = Model.EndOffset;
        Model.Append(offset, offset, TestBatches.Stored(batch, offset, _leaderEpoch));
        var result = Append(batch, isMarker ? AppendOrigin.Coordinator : AppendOrigin.Client);
        Assert.Equal((AppendError.None, offset), (result.Error, result.BaseOffset));
    }

    /// <summary>Each transaction with records in the log is open, aborted or committed as its batches say.</summary>
    private void VerifyTransactions()
    {
        var aborted = Log.AbortedRanges(Log.LogStartOffset, long.MaxValue).ToDictionary(range => range.ProducerId);
        var producers = Log.ActiveProducers().ToDictionary(producer => producer.ProducerId);
        Assert.All(aborted.Values, range => Assert.InRange(range.LastOffset, 0, Log.LogEndOffset - 1));
        foreach (var (id, (firstOffset, _, marker)) in ReadTransactions())
        {
            var isOpen = producers.TryGetValue(id, out var producer) && producer.CurrentTransactionStartOffset >= 0;
            long? abortOffset = aborted.TryGetValue(id, out var range) && range.FirstOffset <= firstOffset
                ? range.LastOffset
                : null;
            Assert.Equal(
                (number, id, marker is null, marker is (var offset, true) ? offset : null),
                (number, id, isOpen, abortOffset));
        }
    }

    private Dictionary<long, Transaction> ReadTransactions()
    {
        Dictionary<long, Transaction> found = [];
        foreach (var batch in Model.Batches)
        {
            RecordBatchHeader.TryRead(batch.Bytes, out var header);
            var known = found.GetValueOrDefault(header.ProducerId);
            if (header is { IsTransactional: true, IsControl: false })
            {
                found[header.ProducerId] = new(known?.FirstOffset ?? header.BaseOffset, header, null);
            }
            else if (header.IsControl && known is not null)
            {
                var marker = EndMarker.Read(header, batch.Bytes.AsSpan(RecordBatchHeader.SizeInBytes))!.Value;
                found[header.ProducerId] = known with { Marker = (header.BaseOffset, marker.IsAbort) };
            }
        }

        return found;
    }

    private sealed record Transaction(long FirstOffset, RecordBatchHeader Last, (long Offset, bool IsAbort)? Marker);
}
