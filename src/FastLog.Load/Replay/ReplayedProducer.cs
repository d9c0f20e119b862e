using FastLog.Load.Connecting;
using FastLog.Load.Loads;
using FastLog.Network;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Load.Replay;

/// <summary>Makes one connection an idempotent producer: gives the batches of a request its id and their sequence.
/// </summary>
internal sealed class ReplayedProducer(ReplayLeader leader, byte[] batch, InitProducerIdResponse identity)
{
    // A partition's index and the size of its batch.
    private const int BytesBetweenBatches = 2 * sizeof(int);

    // A partition is in one request only, so all partitions of a request have the same sequence.
    private readonly Dictionary<int, int> _sequences = [];
    private byte[] _frame = [];

    /// <exception cref="LoadFailedException">The broker gives no producer id.</exception>
    public static async Task<ReplayedProducer> CreateAsync(
        LoadTarget target, ReplayLeader leader, ReplayedProduce produce, CancellationToken cancellationToken)
    {
        using var pool = new BlockPool();
        await using var connection = await target.ConnectAsync(pool, cancellationToken).ConfigureAwait(false);
        var request = new InitProducerIdRequest { TransactionalId = null, TransactionTimeoutMs = int.MaxValue };
        var identity = await CoordinatorConnections.WhenReadyAsync(
            () => connection.RequestAsync(request, cancellationToken), given => [given.ErrorCode], cancellationToken)
            .ConfigureAwait(false);
        return new ReplayedProducer(leader, produce.Batch.ToArray(), identity);
    }

    /// <summary>The leader's next request. Its frame holds until the next call.</summary>
    public ReplayedRequest Next()
    {
        var request = leader.Next();
        Invariant.Check(RecordBatchHeader.TryRead(batch, out var header), "A batch begins with its header.");
        var sequence = _sequences.GetValueOrDefault(request.CorrelationId);
        _sequences[request.CorrelationId] = RecordBatchHeader.IncrementSequence(sequence, header.RecordsCount);
        header = header with
        {
            ProducerId = identity.ProducerId,
            ProducerEpoch = identity.ProducerEpoch,
            BaseSequence = sequence,
        };
        header.WriteTo(batch);
        RecordBatchHeader.RecomputeCrc(batch);

        Array.Resize(ref _frame, Math.Max(_frame.Length, request.Frame.Length));
        request.Frame.CopyTo(_frame);
        for (var behind = 0; behind < request.RecordsCount / header.RecordsCount; behind++)
        {
            var position = request.Frame.Length - batch.Length - (behind * (batch.Length + BytesBetweenBatches));
            batch.AsSpan(0, RecordBatchHeader.SizeInBytes).CopyTo(_frame.AsSpan(position));
        }

        return request with { Frame = _frame.AsMemory(0, request.Frame.Length) };
    }
}
