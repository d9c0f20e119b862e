using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>Looking for damaged records, and giving up lost ones. Only FastLog's brokers know these.</content>
public sealed partial class AdminClient
{
    /// <summary>Has a broker read and check replicas now, compare them with others, and repair them.</summary>
    /// <param name="brokerId">The broker.</param>
    /// <param name="partitions">At least one; those that it does not host are left out.</param>
    /// <param name="bytesPerSecond">How fast; 0 for the broker's setting.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>The id under which <see cref="DescribeDamageAsync"/> tells the progress; a higher one there has taken
    /// this one over. 0 when the broker cannot verify, or this user may not alter the cluster.</returns>
    /// <exception cref="KafkaException">The broker is not known or cannot be reached.</exception>
    public Task<long> VerifyReplicasAsync(
        int brokerId,
        IEnumerable<TopicAndPartition> partitions,
        long bytesPerSecond = 0,
        CancellationToken cancellationToken = default) =>
        VerifyReplicasAsync(brokerId, partitions, bytesPerSecond, readsStore: false, cancellationToken);

    /// <summary>The same; a leader may also download and check what its partitions have in the object store.</summary>
    internal Task<long> VerifyReplicasAsync(
        int brokerId,
        IEnumerable<TopicAndPartition> partitions,
        long bytesPerSecond,
        bool readsStore,
        CancellationToken cancellationToken)
    {
        var request =
            new AlterReplicaLogDirsRequest { VerifyBytesPerSecond = bytesPerSecond, VerifyReadsStore = readsStore };
        foreach (var ofTopic in partitions.GroupBy(partition => partition.Topic, StringComparer.Ordinal))
        {
            var topic = request.VerifiedTopics.Add();
            topic.Name = ofTopic.Key;
            topic.Partitions.AddRange([.. ofTopic.Select(partition => partition.Partition)]);
        }

        return RetryAsync(
            AdminErrors.OfNamedBroker,
            async () => (await AskBrokerAsync(brokerId, request, cancellationToken).ConfigureAwait(false))
                .VerificationId,
            cancellationToken);
    }

    /// <summary>The damaged records of a broker, and how far its verification is.</summary>
    /// <param name="brokerId">The broker.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>Nothing wrong from a broker that does not tell, as Kafka's do not.</returns>
    /// <exception cref="KafkaException">The broker is not known, cannot be reached, or refuses.</exception>
    public Task<BrokerDamage> DescribeDamageAsync(int brokerId, CancellationToken cancellationToken = default) =>
        RetryAsync(
            AdminErrors.OfNamedBroker,
            async () =>
            {
                var request = new DescribeLogDirsRequest { Topics = [], IncludeTroubles = true, IncludeTiers = true };
                var response = await AskBrokerAsync(brokerId, request, cancellationToken).ConfigureAwait(false);
                ThrowOnError(response.ErrorCode, $"broker {brokerId}", null);
                var ranges = response.DamagedRanges.Select(told => new DamagedRecords(
                    brokerId,
                    new(told.Topic, told.PartitionIndex),
                    told.FirstOffset,
                    told.EndOffset,
                    (DamageState)told.State,
                    [.. told.Brokers]));
                return new BrokerDamage([.. ranges])
                {
                    CoordinatorProblems = [.. response.LoadProblems],
                    VerificationId = response.Verification.Id,
                    IsVerifying = response.Verification.IsRunning,
                    ReadBytes = response.Verification.ReadBytes,
                    TotalBytes = response.Verification.TotalBytes,
                    FoundCount = response.Verification.FoundCount,
                    RepairedCount = response.Verification.RepairedCount,
                    UnreadCount = response.Verification.UnreadCount,
                    StoreProblem = response.RemoteProblem.Length > 0 ? response.RemoteProblem : null,
                };
            },
            cancellationToken);

    /// <summary>
    /// Gives up records of which no whole copy is left, so that readers pass them. The broker asks the other replicas
    /// once more, and has done it when <see cref="DescribeDamageAsync"/> names the range no more.
    /// </summary>
    /// <param name="lost">As <see cref="DescribeDamageAsync"/> named it.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>None; InvalidRequest when the records are not lost now; ClusterAuthorizationFailed.</returns>
    /// <exception cref="KafkaException">The broker is not known or cannot be reached.</exception>
    public Task<ErrorCode> SkipDamageAsync(DamagedRecords lost, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(lost);
        var request = new AlterReplicaLogDirsRequest();
        var range = request.SkippedRanges.Add();
        (range.Topic, range.PartitionIndex) = (lost.Partition.Topic, lost.Partition.Partition);
        (range.FirstOffset, range.EndOffset) = (lost.FirstOffset, lost.EndOffset);
        return RetryAsync(
            AdminErrors.OfNamedBroker,
            async () =>
            {
                var response = await AskBrokerAsync(lost.BrokerId, request, cancellationToken).ConfigureAwait(false);
                // Kafka's answer to a request that is refused as a whole has no place for the error.
                return response.SkipResults.Count > 0
                    ? (ErrorCode)response.SkipResults[0]
                    : ErrorCode.ClusterAuthorizationFailed;
            },
            cancellationToken);
    }
}
