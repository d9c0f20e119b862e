using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Protocol;

namespace FastLog.Operations;

/// <summary>Finds out which topics are read-only copies, for the views of topics. These work without it, so whoever
/// may not describe the cluster sees no copies.</summary>
public static class TopicMirrors
{
    /// <summary>The name of each copy's mirror.</summary>
    public static async Task<IReadOnlyDictionary<string, string>> ReadNamesAsync(
        AdminClient admin, CancellationToken cancellationToken) =>
        await BestEffort.ReadAsync(admin.ListMirroredTopicsAsync, cancellationToken).ConfigureAwait(false)
        ?? new Dictionary<string, string>();

    /// <summary>The status of each copy's partitions, under the name of its mirror.</summary>
    public static async Task<Dictionary<string, MirrorStatus>> ReadAsync(
        AdminClient admin, CancellationToken cancellationToken)
    {
        var names = await ReadNamesAsync(admin, cancellationToken).ConfigureAwait(false);
        var listing = names.Count == 0
            ? null
            : await BestEffort.ReadAsync(admin.ListMirrorsAsync, cancellationToken).ConfigureAwait(false);
        var topics = (listing?.Topics ?? []).ToDictionary(topic => topic.Name);
        return names.ToDictionary(
            copy => copy.Key,
            copy => topics.TryGetValue(copy.Key, out var topic)
                ? MirrorStatus.Of(copy.Value, topic.Partitions)
                : new(copy.Value, MirrorState.Waiting, 0, null, null, ["A broker reports no mirror status."]));
    }

    /// <summary>Refuses to delete records of a copy. Brokers refuse that too, but their answer has no room for a
    /// reason.</summary>
    /// <exception cref="KafkaException">PolicyViolation.</exception>
    public static async Task ProtectAsync(AdminClient admin, string topic, CancellationToken cancellationToken)
    {
        if ((await ReadNamesAsync(admin, cancellationToken).ConfigureAwait(false)).TryGetValue(topic, out var mirror))
        {
            throw new KafkaException(
                ErrorCode.PolicyViolation,
                $"topic {topic} is a read-only copy of mirror {mirror}: delete the records at the source, and the "
                + "mirror then deletes them here");
        }
    }
}
