using FastLog.Broker.Coordinators;
using FastLog.Coordination.Transactions;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Storage;

namespace FastLog.Broker.Transactions;

/// <summary>What a transaction owes to one deleted topic, in whose kept logs it may be open.</summary>
/// <param name="Report">Has the controller remember how the transaction ended.</param>
/// <param name="Restored">The partitions that need the marker first, because the topic has been restored.</param>
internal sealed record DeletedTopicMarkers(EndDeletedTransactionRequest Report, List<TopicPartition> Restored)
{
    // The coordinator's clock and the controller's may differ. A transaction that began later costs only one report.
    private const long ClockErrorMsMax = 10 * 60 * 1000;

    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(5);

    /// <summary>A transaction knows its partitions by name, so all deletions of those names since it began count.
    /// A topic that has its name back is owed nothing: it gets its markers as any other.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="order">The transaction.</param>
    /// <param name="remaining">Its partitions that have not confirmed the marker.</param>
    public static List<DeletedTopicMarkers> Find(
        MetadataImage image, MarkerOrder order, IEnumerable<TopicPartition> remaining) => image.Deletions.IsEmpty ? [] :
    [
        .. from topic in remaining.GroupBy(partition => partition.Topic)
           from deletion in image.Deletions.ByName[topic.Key]
           let marker = order.Marker
           where order.StartMs <= deletion.DeletedMs + ClockErrorMsMax && !deletion.Ends.ContainsKey(marker.ProducerId)
           let heir = image.FindTopic(image.Deletions.LatestIdOf(deletion.Id))
           where heir?.Name != topic.Key
           select new DeletedTopicMarkers(
               new()
               {
                   TopicId = deletion.Id,
                   HeirId = heir?.Id ?? Guid.Empty,
                   ProducerId = marker.ProducerId,
                   MarkerEpoch = marker.ProducerEpoch,
                   ProducerEpoch = (short)(marker.ProducerEpoch - (marker.TransactionVersion >= 2 ? 1 : 0)),
                   IsCommitted = marker.IsCommitted,
               },
               [
                   .. topic.Where(one => one.Partition < heir?.PartitionsCount)
                       .Select(one => one with { Topic = heir!.Name }),
               ]),
    ];

    /// <returns>False if it is to be tried again.</returns>
    public async Task<bool> TryReportAsync(CoordinatorContext context)
    {
        try
        {
            var response = await context.Node.Channel.SendAsync(Report, ReportTimeout, context.Stopping)
                .ConfigureAwait(false);
            return response.ErrorCode == ErrorCode.None;
        }
        catch (Exception e) when (e is TimeoutException or OperationCanceledException)
        {
            // A controller that was rolled back never answers. A restored topic has its markers by now, and the report
            // would only spare it those of later transactions.
            return Report.HeirId != Guid.Empty;
        }
    }
}
