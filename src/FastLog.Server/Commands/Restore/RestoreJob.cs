using System.Runtime.CompilerServices;
using FastLog.Client;
using FastLog.Protocol;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Restore;

namespace FastLog.Server.Commands.Restore;

/// <summary>What all steps of a restore work with: the new cluster, the store, and what is asked.</summary>
internal sealed record RestoreJob(
    AdminClient Admin,
    ClientOptions Client,
    StoreSurvey Survey,
    StoreContents Contents,
    FoundCluster Source,
    RestoreOptions Options)
{
    /// <summary>The lost cluster.</summary>
    public ClusterManifest Manifest => Source.Manifest!;

    /// <summary>After a lost connection or a timeout nobody knows what was done; the next run finds out.</summary>
    public static bool IsRefusal(KafkaException e) =>
        !e.ErrorCode.IsRetriable() && e.ErrorCode != ErrorCode.BrokerNotAvailable;

    /// <summary>Null when a step succeeds; else what the cluster refuses or the store lacks.</summary>
    public static async Task<string?> TryAsync(Func<Task> stepAsync)
    {
        try
        {
            await stepAsync().ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when (e is InvalidDataException || (e is KafkaException refusal && IsRefusal(refusal)))
        {
            return e.Message;
        }
    }

    /// <summary>Where a partition of the new cluster ends.</summary>
    public Task<long> EndOffsetAsync(TopicAndPartition partition, CancellationToken cancellationToken) =>
        OffsetAsync(partition, StartPosition.Latest, cancellationToken);

    /// <summary>The records that a partition of the new cluster has between two offsets.</summary>
    public async IAsyncEnumerable<ConsumedRecord> ReadAsync(
        TopicAndPartition partition,
        long offset,
        long endOffset,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // Where retention has taken them all, a consumer would wait for the next record.
        offset = Math.Max(
            offset, await OffsetAsync(partition, StartPosition.Earliest, cancellationToken).ConfigureAwait(false));
        await using var consumer = new Consumer(new()
        {
            BootstrapServers = Client.BootstrapServers,
            Security = Client.Security,
            // The end is the high watermark, and whatever a client wrote here counts.
            IsolationLevel = IsolationLevel.ReadUncommitted,
        });
        consumer.Assign(partition, StartPosition.AtOffset(offset));
        while (offset < endOffset)
        {
            using var fetched = await consumer.ReadAsync(cancellationToken).ConfigureAwait(false);
            offset = fetched.NextOffset;
            foreach (var record in fetched.ToList().Where(record => record.Offset < endOffset))
            {
                yield return record;
            }
        }
    }

    private async Task<long> OffsetAsync(
        TopicAndPartition partition, StartPosition position, CancellationToken cancellationToken) =>
        (await Admin.ListOffsetsAsync([new(partition, position)], cancellationToken: cancellationToken)
            .ConfigureAwait(false))[partition].Offset;
}
