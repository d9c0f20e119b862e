using FastLog.Broker.Requests;
using FastLog.Coordination.Runtime;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Storage;

namespace FastLog.Broker.Transactions;

/// <summary>
/// WriteTxnMarkers: a transaction's coordinator has its end written to partitions that are led here, or an operator
/// ends one that hangs.
/// </summary>
internal sealed class WriteTxnMarkersHandler(MarkerWriter markers)
    : RequestHandler<WriteTxnMarkersRequest, WriteTxnMarkersResponse>
{
    public override RequestStream? Stream => RequestStreams.Nodes;

    protected override RequestPhase WaitsIn => RequestPhase.Disk;

    internal override async ValueTask<WriteTxnMarkersResponse> HandleAsync(
        RequestContext context, WriteTxnMarkersRequest request)
    {
        var response = new WriteTxnMarkersResponse();
        var writes = new List<Task>();
        foreach (var asked in request.Markers)
        {
            var marker = new TransactionMarker(
                asked.ProducerId, asked.ProducerEpoch, asked.TransactionResult, asked.CoordinatorEpoch)
            {
                IsForced = !IsCoordinator(context.Header.ClientId),
                TransactionVersion = asked.TransactionVersion,
            };
            var markerEntry = response.Markers.Add();
            markerEntry.ProducerId = asked.ProducerId;
            foreach (var topic in asked.Topics)
            {
                var topicEntry = markerEntry.Topics.Add();
                topicEntry.Name = topic.Name;
                foreach (var index in topic.PartitionIndexes)
                {
                    var entry = topicEntry.Partitions.Add();
                    entry.PartitionIndex = index;
                    writes.Add(WriteAsync(marker, new TopicPartition(topic.Name, index), topic.TopicId, entry));
                }
            }
        }

        await Task.WhenAll(writes).ConfigureAwait(false);
        return response;
    }

    /// <summary>Whether a client id is one that brokers use here, FastLog's or Kafka's.</summary>
    private static bool IsCoordinator(string? clientId) => clientId is not null
        && (clientId.StartsWith("fastlog-node-", StringComparison.Ordinal)
            || clientId.EndsWith("-txn-marker-sender", StringComparison.Ordinal));

    private async Task WriteAsync(
        TransactionMarker marker,
        TopicPartition partition,
        Guid topicId,
        WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult entry) =>
        entry.ErrorCode = await markers.WriteAsync(marker, partition, topicId).ConfigureAwait(false);
}
