using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Control;

/// <content>Deleted topics that are kept, restored and purged: see UNDELETE.md.</content>
public sealed partial class ControllerState
{
    /// <summary>The partitions of all deleted topics that are kept. Beyond that the oldest are purged.</summary>
    public const int KeptPartitionsMax = 100_000;

    /// <summary>The producers of one deleted topic whose transactions are remembered.</summary>
    public const int TransactionEndsMax = 10_000;

    /// <summary>For how long a topic that is deleted now is kept; 0 while a node could not keep it.</summary>
    internal long KeepingMsIn(MetadataImage image, Func<int, bool> isVoter) =>
        Deletions.AreKeptIn(image, isVoter) ? _options.Config.In(image).DeletedTopicRetentionMs : 0;

    /// <summary>Purges the deleted topics whose time is over, and the oldest of too many.</summary>
    internal Decision<IReadOnlyList<Deletion>> PurgeExpired(MetadataImage image, long unixMs)
    {
        // A lower retention holds at once. A higher one is for later deletions.
        var retentionMs = _options.Config.In(image).DeletedTopicRetentionMs;
        var partitionsCount = 0L;
        List<Deletion> expired =
        [
            .. image.Deletions.Restorable.Reverse().Where(one =>
                (partitionsCount += one.Topic!.PartitionsCount) > KeptPartitionsMax
                || retentionMs == 0 || unixMs >= one.ExpiresMs || unixMs - one.DeletedMs >= retentionMs),
        ];
        return new([.. expired.Select(one => RecordVersions.Versioned(DeletionRecords.Purge(one.Id)))], expired);
    }

    /// <summary>Restores a deleted topic on the replicas that the request names, or purges it.</summary>
    internal Decision<AlterDeletedTopicResponse> AlterDeletedTopic(
        MetadataImage image, AlterDeletedTopicRequest request)
    {
        if (image.Deletions.Find(request.TopicId) is not { Topic: { } topic } deletion)
        {
            return Refuse(new(ErrorCode.UnknownTopicId, "The deleted topic has been restored or purged already."));
        }

        if (request.Purges)
        {
            return new([RecordVersions.Versioned(DeletionRecords.Purge(topic.Id))], new());
        }

        var name = request.NewName ?? topic.Name;
        if ((CheckRestoredName(image, topic, name) ?? CheckCopies(image, topic, request)) is { } refusal)
        {
            return Refuse(refusal);
        }

        var heir = new TopicImage(
            name,
            _newId(),
            [.. request.Partitions.Select((copies, index) => Revive(topic.Partitions[index], copies.Replicas))],
            topic.Overrides)
        {
            HasDefaultFactor = topic.HasDefaultFactor,
            HasDefaultMinimum = topic.HasDefaultMinimum,
            Remote = topic.Remote,
            Mirror = RestoredMirrorOf(image, topic, name, deletion.DeletedMs),
        };
        var epochs = heir.Partitions.ToArray().Select(partition => partition.LeaderEpoch);
        return new(
            [.. ImageRecords.Of(heir), RecordVersions.Versioned(DeletionRecords.Restore(topic.Id, heir.Id, epochs))],
            new() { NewTopicId = heir.Id });

        static Decision<AlterDeletedTopicResponse> Refuse(Refusal why) =>
            new([], new() { ErrorCode = why.Error, ErrorMessage = why.Message });
    }

    /// <summary>Records how a producer's first transaction after a deletion has ended. No later one can have written to
    /// the deleted topic.</summary>
    internal static Decision<EndDeletedTransactionResponse> EndDeletedTransaction(
        MetadataImage image, EndDeletedTransactionRequest request)
    {
        if (image.Deletions.Find(request.TopicId) is not { Ends.Count: < TransactionEndsMax } deletion
            || deletion.Ends.ContainsKey(request.ProducerId))
        {
            return new([], new());
        }

        // An heir that the coordinator does not know yet may have a leader already, which needs the marker itself.
        if ((image.FindTopic(image.Deletions.LatestIdOf(deletion.Id))?.Id ?? Guid.Empty) != request.HeirId)
        {
            return new([], new() { ErrorCode = ErrorCode.InconsistentTopicId });
        }

        var end = new TransactionEnd(request.MarkerEpoch, request.ProducerEpoch, request.IsCommitted);
        return new([RecordVersions.Versioned(DeletionRecords.End(deletion.Id, request.ProducerId, end))], new());
    }

    // A copy that no mirror can continue is switched as by a failover, which ends the source's open transactions.
    private static TopicMirror? RestoredMirrorOf(MetadataImage image, TopicImage topic, string name, long deletedMs)
    {
        if (topic.Mirror is not { IsCopying: true } copy
            || (name == topic.Name && image.Mirrors.ContainsKey(copy.MirrorId)))
        {
            return topic.Mirror;
        }

        // Under another name it must not pass for the copy of the source's topic of that name.
        var switched = copy with { SwitchedCount = topic.PartitionsCount, SwitchedMs = deletedMs };
        return name == topic.Name ? switched : switched with { MirrorId = Guid.Empty, SourceClusterId = "" };
    }

    // An undo under the old name changes nothing that a rule judges.
    private Refusal? CheckRestoredName(MetadataImage image, TopicImage topic, string name) =>
        new TakenNames(image).Check(name)
        ?? (name == topic.Name ? null : CheckNewName(image, topic, name))
        ?? (topic.Remote is not null && WhyNoTiering(image, name, topic.Overrides) is { } fault
            ? new Refusal(ErrorCode.InvalidConfig, fault)
            : null);

    // Otherwise the right to create topics would be enough to fill the schema registry with records of one's own.
    private Refusal? CheckNewName(MetadataImage image, TopicImage topic, string name) =>
        SystemTopic.Find(name) is null
            ? new PolicyCheck(_options, image).OfRenamed(topic, name)
            : new Refusal(ErrorCode.InvalidTopicException, $"'{name}' is the name of an internal topic.");

    private static Refusal? CheckCopies(MetadataImage image, TopicImage topic, AlterDeletedTopicRequest request)
    {
        if (request.Partitions.Count != topic.PartitionsCount
            || request.Partitions.Where((copies, index) => copies.Replicas.Count == 0
                || copies.Replicas.Select(copy => copy.BrokerId).Intersect(topic.Partitions[index].PossibleLeaders)
                    .Count() < copies.Replicas.Count).Any())
        {
            return new(ErrorCode.InvalidRequest, "The request must name in-sync replicas. Send it to a broker.");
        }

        // Clients ask again after this error, and the brokers then report anew.
        var gone = request.Partitions.SelectMany(copies => copies.Replicas).FirstOrDefault(copy =>
            image.FindBroker(copy.BrokerId) is not { IsActive: true } broker
            || broker.Epoch != copy.BrokerEpoch || !broker.HasOnlineDirectory(copy.DirectoryId));
        return gone is null
            ? null
            : new(ErrorCode.ReplicaNotAvailable, $"The replicas of broker {gone.BrokerId} have gone offline.");
    }

    // As after a change of leader: the other replicas truncate by leader epoch, and join the ISR when they have all.
    private static PartitionImage Revive(
        PartitionImage partition, MessageList<AlterDeletedTopicRequest.ReplicaData> complete) => partition with
        {
            Leader = complete[0].BrokerId,
            LeaderEpoch = partition.LeaderEpoch + 1,
            PartitionEpoch = partition.PartitionEpoch + 1,
            Isr = [.. complete.Select(copy => copy.BrokerId)],
            EligibleLeaderReplicas = [],
            LastKnownElr = [],
            Succession = Succession.None,
            LeaderRecoveryState = 0,
            Directories =
            [
                .. partition.Replicas.Select(id =>
                    complete.FirstOrDefault(copy => copy.BrokerId == id)?.DirectoryId ?? partition.DirectoryOf(id)),
            ],
        };
}
