using System.Collections.Concurrent;
using FastLog.Broker.Coordinators;
using FastLog.Coordination;
using FastLog.Coordination.Runtime;
using FastLog.Coordination.Transactions;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Storage;
using Microsoft.Extensions.Logging;
using Answers = System.Collections.Generic.IEnumerable<(FastLog.Storage.TopicPartition, FastLog.Protocol.ErrorCode)>;

namespace FastLog.Broker.Transactions;

/// <summary>
/// Has the markers of decided transactions written wherever their partitions are led, and tries until all are. What is
/// left when this broker stops is written by the next coordinator.
/// </summary>
/// <param name="context">The broker.</param>
/// <param name="writer">Writes those of partitions that are led here.</param>
/// <param name="shards">Gives the coordinator's shards, which are told when all are written.</param>
public sealed class MarkerSender(
    CoordinatorContext context, MarkerWriter writer, Func<ShardTable<TransactionShard>> shards)
{
    private static readonly Backoff DeliveryBackoff = new(FirstMs: 20, PauseMsMax: 1_000);
    private static readonly Backoff CompletionBackoff = new(FirstMs: 1_000, PauseMsMax: 1_000);

    // Whoever waits goes on at once, so that the next transaction's first record shares the sync of this one's last.
    private readonly ConcurrentDictionary<string, TaskCompletionSource> _endings = new(StringComparer.Ordinal);

    /// <summary>Sends markers, in the background.</summary>
    /// <param name="order">What to write.</param>
    public void Send(MarkerOrder order)
    {
        if (!order.IsDropped)
        {
            var ending = _endings[order.TransactionalId] = new TaskCompletionSource();
            _ = context.Background.Run(() => RunAsync(order, ending));
        }
    }

    /// <summary>Waits until the shard has heard that the markers of an id are written, or this broker has given them
    /// up, for at most <c>add.partitions.to.txn.retry.backoff.max.ms</c>. Returns at once if none are under way.
    /// </summary>
    public Task WaitForEndAsync(string transactionalId) => _endings.TryGetValue(transactionalId, out var ending)
        ? context.WaitAsync(ending.Task, context.Node.Config.Transactions.AddPartitionsBackoffMsMax)
        : Task.CompletedTask;

    private static WriteTxnMarkersRequest ToRequest(
        MetadataImage image, TransactionMarker marker, List<TopicPartition> partitions)
    {
        var request = new WriteTxnMarkersRequest();
        var entry = request.Markers.Add();
        entry.ProducerId = marker.ProducerId;
        entry.ProducerEpoch = marker.ProducerEpoch;
        entry.TransactionResult = marker.IsCommitted;
        entry.CoordinatorEpoch = marker.CoordinatorEpoch;
        entry.TransactionVersion = (sbyte)marker.TransactionVersion;
        foreach (var topic in partitions.GroupBy(p => p.Topic))
        {
            var topicEntry = entry.Topics.Add();
            topicEntry.Name = topic.Key;
            topicEntry.TopicId = image.FindTopic(topic.Key)!.Id;
            topicEntry.PartitionIndexes.AddRange([.. topic.Select(p => p.Partition)]);
        }

        return request;
    }

    private static Answers Read(WriteTxnMarkersResponse response) =>
        response.Markers.SelectMany(marker => marker.Topics).SelectMany(topic => topic.Partitions.Select(
            p => (new TopicPartition(topic.Name, p.PartitionIndex), p.ErrorCode)));

    private async Task RunAsync(MarkerOrder order, TaskCompletionSource ending)
    {
#pragma warning disable CA1031 // What goes wrong with one transaction must not stay unseen, nor end anything else.
        try
        {
            var delivery = new MarkerDelivery(order);
            HashSet<TopicPartition> refusing = [];
            await context
                .RepeatAsync(
                    DeliveryBackoff, () => DeliverAsync(order, delivery, refusing), over => over, delivery.Remaining)
                .ConfigureAwait(false);
            if (delivery is { IsOver: true, IsFenced: false })
            {
                await context
                    .RepeatAsync(
                        CompletionBackoff,
                        () => CompleteAsync(order, ending),
                        answer => answer.Error is ErrorCode.None or ErrorCode.NotCoordinator)
                    .ConfigureAwait(false);
            }
        }
        catch (Exception e)
        {
            context.Logger.LogError(
                e,
                "The commit or abort markers for transactional id {TransactionalId} could not be written to all "
                + "partitions. The transaction is incomplete: it is tried again when this broker is restarted",
                order.TransactionalId);
        }
#pragma warning restore CA1031

        End(order, ending);
    }

    /// <summary>Asks the leaders of all partitions that lack the marker, once.</summary>
    /// <returns>Whether this broker has nothing more to send.</returns>
    private async Task<bool> DeliverAsync(MarkerOrder order, MarkerDelivery delivery, HashSet<TopicPartition> refusing)
    {
        var image = context.Node.Image;
        if (image.PartitionOf(InternalTopics.TransactionState, order.TransactionalId) is not var (topic, index)
            || context.Node.Replicas.Find(topic, index) is null)
        {
            return true;
        }

        foreach (var owed in DeletedTopicMarkers.Find(image, order, delivery.Remaining))
        {
            if (!await TryPayAsync(image, order.Marker, owed, delivery).ConfigureAwait(false))
            {
                return delivery.IsFenced;
            }
        }

        delivery.ForgetMissing(p => image.FindPartition(p.Topic, p.Partition) is not null);
        foreach (var (partition, error) in
            await AskAllAsync(image, order.Marker, delivery.Remaining).ConfigureAwait(false))
        {
            delivery.OnAnswer(partition, error);
            if (error == ErrorCode.InvalidProducerEpoch && !delivery.IsFenced && refusing.Add(partition))
            {
                context.Logger.LogWarning(
                    "{Partition} rejected the transaction marker of {TransactionalId}, because it has seen a later "
                    + "epoch of producer {ProducerId}. This transactional id cannot begin a new "
                    + "transaction until the marker is accepted",
                    partition,
                    order.TransactionalId,
                    order.Marker.ProducerId);
            }
        }

        return delivery.IsOver;
    }

    // The report comes last: once it is on record, no coordinator sends these markers again.
    private async Task<bool> TryPayAsync(
        MetadataImage image, TransactionMarker marker, DeletedTopicMarkers owed, MarkerDelivery delivery)
    {
        var answers = (await AskAllAsync(image, marker, owed.Restored).ConfigureAwait(false)).ToList();
        var isPaid = answers.Count(answer => answer.Item2 == ErrorCode.None) == owed.Restored.Count
            && await owed.TryReportAsync(context).ConfigureAwait(false);
        foreach (var (partition, error) in answers.Where(answer => isPaid || answer.Item2 != ErrorCode.None))
        {
            delivery.OnAnswer(partition, error);
        }

        return isPaid;
    }

    /// <summary>Sends the marker to partitions that the image has, as parts of the topics that it has.</summary>
    private async Task<Answers> AskAllAsync(
        MetadataImage image, TransactionMarker marker, IEnumerable<TopicPartition> partitions)
    {
        var asked = partitions.GroupBy(p => image.LeaderOf(p))
            .Select(led => AskAsync(image, led.Key, marker, [.. led]));
        return (await Task.WhenAll(asked).ConfigureAwait(false)).SelectMany(some => some);
    }

    private Task<Answers> AskAsync(
        MetadataImage image, int leader, TransactionMarker marker, List<TopicPartition> partitions)
    {
        var question = new Question<WriteTxnMarkersResponse, Answers>(
            async () => partitions.Zip(await Task.WhenAll(partitions.Select(WriteAsync)).ConfigureAwait(false)),
            () => ToRequest(image, marker, partitions),
            Read,
            _ => [],
            Timeout.Infinite);
        return context.AskLeaderAsync(leader, partitions, question);

        Task<ErrorCode> WriteAsync(TopicPartition p) => writer.WriteAsync(marker, p, image.FindTopic(p.Topic)!.Id);
    }

    private Task<ShardAnswer> CompleteAsync(MarkerOrder order, TaskCompletionSource ending)
    {
        var durable = shards().AskAsync<ShardAnswer>(
            order.TransactionalId,
            (shard, turn, reply) => shard.CompleteMarkers(turn, order, reply),
            // A shard that is too busy is asked again. Otherwise, whoever loads it sends the markers anew.
            error => new ShardAnswer { Error = error == ErrorCode.CoordinatorNotAvailable ? error : ErrorCode.None });
        End(order, ending);
        return durable;
    }

    private void End(MarkerOrder order, TaskCompletionSource ending)
    {
        _endings.TryRemove(KeyValuePair.Create(order.TransactionalId, ending));
        context.Background.Give(ending);
    }
}
