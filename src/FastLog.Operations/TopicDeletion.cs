using FastLog.Client;

namespace FastLog.Operations;

/// <summary>What the deletion of a topic would do.</summary>
/// <param name="TopicId">Tells the topic from one that is created with its name later.</param>
/// <param name="KeptMs">For how long it could be restored: 0 if it is erased at once, null if that is unknown.</param>
/// <param name="Mirror">The mirror that would copy it again, or null. After a failover, none does.</param>
public sealed record TopicDeletion(Guid TopicId, long? KeptMs, string? Mirror)
{
    /// <summary>The <see cref="PreviewId"/>.</summary>
    public string Preview => PreviewId.Of([[TopicId, KeptMs, Mirror]]);

    /// <summary>Looks, and changes nothing.</summary>
    /// <exception cref="KafkaException">The topic is unknown, or the user may not describe it.</exception>
    public static async Task<TopicDeletion> PlanAsync(
        AdminClient admin, string topic, bool purges, CancellationToken cancellationToken)
    {
        var keptMs = purges
            ? 0
            : await admin.DescribeDeletedTopicRetentionAsync(cancellationToken).ConfigureAwait(false);
        var metadata = await admin.DescribeTopicAsync(topic, cancellationToken).ConfigureAwait(false);
        var mirrors = await TopicMirrors.ReadNamesAsync(admin, cancellationToken).ConfigureAwait(false);
        return new(metadata.Id, metadata.IsInternal ? 0 : keptMs, mirrors.GetValueOrDefault(topic));
    }
}
