using System.Buffers;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Context;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Replication.Repair;

/// <summary>
/// Asks other replicas, leaders and followers alike, for their copy of some records. The question is a consumer's
/// fetch with a tag, so every broker can answer it; see <see cref="CopyService"/>. One question at a time.
/// </summary>
internal sealed class CopyClient(ReplicationContext context, ILeaderConnector connector) : IAsyncDisposable
{
    private const sbyte ReadCommitted = 1;

    private readonly Dictionary<int, ILeaderConnection> _connections = [];

    /// <summary>The broker that asks.</summary>
    public int NodeId => context.NodeId;

    /// <summary>The other replicas of a partition: its leader, those in sync, the rest.</summary>
    public IEnumerable<int> OthersOf(Replica replica)
    {
        var image = replica.Image;
        return image.Replicas
            .Where(id => id != context.NodeId)
            .OrderBy(id => id == image.Leader ? 0 : image.Isr.Contains(id) ? 1 : 2);
    }

    /// <summary>Asks for batches from an offset on.</summary>
    public Task<CopyAnswer> ReadAsync(int brokerId, Replica replica, long offset, CancellationToken cancellation) =>
        AskAsync(brokerId, RequestOf(replica, offset, CopyService.BytesMax, digestEndOffset: -1), cancellation);

    /// <summary>Asks for the digest of the batches between two offsets.</summary>
    public Task<CopyAnswer> DigestAsync(
        int brokerId, Replica replica, long offset, long endOffset, CancellationToken cancellation) =>
        AskAsync(brokerId, RequestOf(replica, offset, bytesMax: 1, endOffset), cancellation);

    /// <summary>Closes the connections; the next question opens one again.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var brokerId in _connections.Keys.ToList())
        {
            await CloseAsync(brokerId).ConfigureAwait(false);
        }
    }

    private static FetchRequest RequestOf(Replica replica, long offset, int bytesMax, long digestEndOffset)
    {
        var request = new FetchRequest { IsForCopy = true, IsolationLevel = ReadCommitted, MaxBytes = bytesMax };
        var topic = request.Topics.Add();
        topic.TopicId = replica.TopicId;
        var partition = topic.Partitions.Add();
        (partition.Partition, partition.FetchOffset) = (replica.Index, offset);
        (partition.PartitionMaxBytes, partition.DigestEndOffset) = (bytesMax, digestEndOffset);
        return request;
    }

    private static CopyAnswer AnswerOf(FetchResponse response, long offset)
    {
        if (response is not { Responses: [{ Partitions: [var data] }] })
        {
            return new CopyAnswer(CopyKind.Unknown);
        }

        var answer = data.ErrorCode switch
        {
            ErrorCode.None when data.Records.SizeInBytes > 0 => new CopyAnswer(CopyKind.Records)
            {
                Batches = data.Records.Bytes.ToArray(),
                Aborted = [.. data.AbortedTransactions?
                    .Select(aborted => new AbortedTransaction(aborted.ProducerId, aborted.FirstOffset)) ?? []],
            },
            ErrorCode.CorruptMessage => new CopyAnswer(CopyKind.Damaged)
            {
                DamagedEndOffset = data.DamagedEndOffset,
                Batches = data.Records.Bytes.ToArray(),
            },
            ErrorCode.OffsetOutOfRange when data.LogStartOffset > offset =>
                new CopyAnswer(CopyKind.Damaged) { DamagedEndOffset = data.LogStartOffset },
            ErrorCode.None or ErrorCode.OffsetOutOfRange or ErrorCode.TopicAuthorizationFailed =>
                new CopyAnswer(CopyKind.Nothing),
            _ => new CopyAnswer(CopyKind.Unknown),
        };
        return answer with { IsUnderstood = response.IsCopy, Digest = data.HasDigest ? data.Digest : null };
    }

    private async Task<CopyAnswer> AskAsync(int brokerId, FetchRequest request, CancellationToken cancellation)
    {
        // A broker that is fenced may be silent, and would hold up all other repairs.
        if (!context.StandingOf(brokerId).MayBeInSync)
        {
            return new CopyAnswer(CopyKind.Unknown);
        }

        try
        {
            if (_connections.GetValueOrDefault(brokerId) is not { IsOpen: true } connection)
            {
                await CloseAsync(brokerId).ConfigureAwait(false);
                connection = await connector.ConnectAsync(brokerId, cancellation).ConfigureAwait(false);
                _connections[brokerId] = connection;
            }

            var response = new FetchResponse();
            using var frame = await connection.FetchAsync(request, response).AsTask()
                .WaitAsync(cancellation).ConfigureAwait(false);
            return AnswerOf(response, request.Topics[0].Partitions[0].FetchOffset);
        }
        catch (Exception failure) when (failure is IOException or ProtocolException)
        {
            await CloseAsync(brokerId).ConfigureAwait(false);
            return new CopyAnswer(CopyKind.Unknown);
        }
    }

    private ValueTask CloseAsync(int brokerId) =>
        _connections.Remove(brokerId, out var connection) ? connection.DisposeAsync() : ValueTask.CompletedTask;
}
