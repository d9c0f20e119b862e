using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Metadata.Images;

/// <summary>The records about deleted topics, in both directions. They are tagged fields of a record that says nothing,
/// so Kafka and earlier releases pass over them.</summary>
internal static class DeletionRecords
{
    public static NoOpRecord Purge(Guid topicId) => Of(new() { TopicId = topicId, IsPurged = true });

    public static NoOpRecord Restore(Guid topicId, Guid heirId, IEnumerable<int> firstEpochs) =>
        Of(new() { TopicId = topicId, HeirId = heirId, FirstEpochs = { firstEpochs } });

    public static NoOpRecord End(Guid topicId, long producerId, TransactionEnd end) =>
        Of(new() { TopicId = topicId, Ends = { ToData(producerId, end) } });

    /// <summary>What a snapshot says of a deletion.</summary>
    /// <param name="deletion">The deletion.</param>
    /// <param name="ofTopic">The records that make its topic again; none once it is restored.</param>
    public static IEnumerable<NoOpRecord> Of(Deletion deletion, IReadOnlyList<MetadataRecord> ofTopic) =>
    [
        .. MetadataCodec.Encode(ofTopic).Select(bytes => new NoOpRecord { OfDeletedTopic = bytes }),
        Of(new()
        {
            TopicId = deletion.Id,
            Name = deletion.Name,
            DeletedMs = deletion.DeletedMs,
            ExpiresMs = deletion.ExpiresMs,
            HeirId = deletion.HeirId,
            FirstEpochs = { deletion.FirstEpochs.AsEnumerable() },
            Ends = { deletion.Ends.Select(end => ToData(end.Key, end.Value)) },
        }),
    ];

    /// <summary>What a snapshot says of the ACLs at the deletions: how they differ from its own. So a wildcard that
    /// covers many deleted topics is not written for each of them.</summary>
    public static IEnumerable<NoOpRecord> OfAcls(MetadataImage image)
    {
        var now = image.Kept.Acls;
        foreach (var deletion in image.Deletions.Restorable.Where(one => one.Acls is not null))
        {
            var data = new NoOpRecord.DeletionData { TopicId = deletion.Id, KnowsAcls = true };
            if (deletion.Acls != now)
            {
                var (before, after) = (deletion.Acls!.Over(deletion.Name), now.Over(deletion.Name));
                data.AclsSince.AddRange(after.Except(before).Select(one => ToData(one.Id, one.Acl, isAdded: true)));
                data.AclsSince.AddRange(before.Except(after).Select(one => ToData(one.Id, one.Acl, isAdded: false)));
            }

            yield return Of(data);
        }
    }

    /// <param name="deletions">Those before the record.</param>
    /// <param name="data">What the record says.</param>
    /// <param name="unwrapped">In a snapshot: the topic that the records before this one have made.</param>
    /// <param name="acls">The ACLs before the record.</param>
    public static Deletions Apply(
        Deletions deletions, NoOpRecord.DeletionData data, TopicImage? unwrapped, AclIndex acls)
    {
        var deletion = data.Name is { } name
            ? new Deletion(data.TopicId, name, data.DeletedMs, data.ExpiresMs) { Topic = unwrapped }
            : deletions.Find(data.TopicId);

        if (data.IsPurged)
        {
            return deletions.AfterPurge(data.TopicId);
        }

        // This node may have started from a snapshot that an earlier release wrote without the deletion.
        if (deletion is null)
        {
            return deletions.Without(data.TopicId);
        }

        if (data.HeirId != Guid.Empty)
        {
            deletion = deletion with
            {
                Topic = null,
                Acls = null,
                HeirId = data.HeirId,
                FirstEpochs = [.. data.FirstEpochs],
            };
        }

        if (data.KnowsAcls)
        {
            var byIsAdded = data.AclsSince.ToLookup(
                one => one.IsAdded, one => (AccessControlEntryRecord)MetadataCodec.Decode(one.Record));
            deletion = deletion with { Acls = acls.With(removed: byIsAdded[true], added: byIsAdded[false]) };
        }

        var ends = data.Ends.Select(end => KeyValuePair.Create(
            end.ProducerId, new TransactionEnd(end.MarkerEpoch, end.ProducerEpoch, end.IsCommitted)));
        return deletions.With(deletion with { Ends = deletion.Ends.SetItems(ends) });
    }

    private static NoOpRecord Of(NoOpRecord.DeletionData data) => new() { Deletions = { data } };

    private static NoOpRecord.AclData ToData(Guid id, AclBinding acl, bool isAdded) => new()
    {
        Record = MetadataCodec.Encode([RecordVersions.Versioned(AclImage.ToRecord(id, acl))])[0],
        IsAdded = isAdded,
    };

    private static NoOpRecord.EndData ToData(long producerId, TransactionEnd end) => new()
    {
        ProducerId = producerId,
        MarkerEpoch = end.MarkerEpoch,
        ProducerEpoch = end.ProducerEpoch,
        IsCommitted = end.IsCommitted,
    };
}
