using FastLog.Protocol;
using FastLog.Records;
using Microsoft.Extensions.Logging;

namespace FastLog.Metadata.Control;

/// <content>Topics, their configurations, and producer ids.</content>
public sealed partial class Controller
{
    /// <summary>Makes topics. KAFKA_STORAGE_ERROR for all of them if the metadata log cannot be written,
    /// NOT_CONTROLLER when the node stops.</summary>
    /// <param name="topics">The topics.</param>
    /// <param name="validateOnly">Check and answer, but change nothing.</param>
    /// <param name="mayChange">Asked for each topic with the partitions that it is about; false refuses it with
    /// THROTTLING_QUOTA_EXCEEDED. Null for no quota.</param>
    /// <param name="cancellation">Gives up waiting for the turn; what has begun is completed.</param>
    public async ValueTask<IReadOnlyList<CreateTopicResult>> CreateTopicsAsync(
        IReadOnlyList<NewTopic> topics,
        bool validateOnly,
        Func<int, bool>? mayChange = null,
        CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(topics);
        var (error, message, results) = await RunAsync(
            image => _state.CreateTopics(image, topics, validateOnly, mayChange, CountExpectedBrokers(image)),
            cancellation).ConfigureAwait(false);
        if (results is null)
        {
            return [.. topics.Select(topic =>
                new CreateTopicResult { Name = topic.Name, Error = error, Message = message })];
        }

        foreach (var made in results.Where(result => result.Error == ErrorCode.None && !validateOnly))
        {
            _logger.LogInformation(
                "Topic {Topic} created: {Partitions} partition(s), id {Id}",
                made.Name,
                made.PartitionsCount,
                UuidText.Format(made.TopicId));
        }

        return results;
    }

    /// <summary>Removes topics. KAFKA_STORAGE_ERROR for all of them if the metadata log cannot be written,
    /// NOT_CONTROLLER when the node stops.</summary>
    /// <param name="topics">The topics, by name or by id.</param>
    /// <param name="mayChange">Asked for each topic with the partitions that it is about; false refuses it with
    /// THROTTLING_QUOTA_EXCEEDED. Null for no quota.</param>
    /// <param name="cancellation">Gives up waiting for the turn; what has begun is completed.</param>
    public async ValueTask<IReadOnlyList<DeleteTopicResult>> DeleteTopicsAsync(
        IReadOnlyList<TopicReference> topics,
        Func<int, bool>? mayChange = null,
        CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(topics);
        var (error, message, results) = await RunAsync(
            image => _state.DeleteTopics(image, topics, mayChange, UnixMs, _state.KeepingMsIn(image, IsVoter)),
            cancellation).ConfigureAwait(false);
        if (results is null)
        {
            return [.. topics.Select(topic => new DeleteTopicResult(topic.Name, topic.Id, error, message))];
        }

        foreach (var removed in results.Where(result => result.Error == ErrorCode.None))
        {
            _logger.LogInformation("Topic {Topic} deleted", removed.Name);
        }

        return results;
    }

    /// <summary>Adds partitions. KAFKA_STORAGE_ERROR for all topics if the metadata log cannot be written.</summary>
    /// <param name="topics">The topics and the counts wanted.</param>
    /// <param name="validateOnly">Check and answer, but change nothing.</param>
    /// <param name="mayChange">Asked for each topic with the partitions that it is about; false refuses it with
    /// THROTTLING_QUOTA_EXCEEDED. Null for no quota.</param>
    /// <param name="cancellation">Gives up waiting for the turn; what has begun is completed.</param>
    public async ValueTask<IReadOnlyList<CreatePartitionsResult>> CreatePartitionsAsync(
        IReadOnlyList<PartitionIncrease> topics,
        bool validateOnly,
        Func<int, bool>? mayChange = null,
        CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(topics);
        var (error, message, results) = await RunAsync(
            image => ControllerState.CreatePartitions(_state.Options, image, topics, validateOnly, mayChange),
            cancellation)
            .ConfigureAwait(false);
        return results ?? [.. topics.Select(topic => new CreatePartitionsResult(topic.Name, error, message))];
    }

    /// <summary>Changes configurations; they are in force when this returns. KAFKA_STORAGE_ERROR for all resources if
    /// the metadata log cannot be written, NOT_CONTROLLER when the node stops.</summary>
    /// <param name="alterations">What to change.</param>
    /// <param name="validateOnly">Check and answer, but change nothing.</param>
    /// <param name="cancellation">Gives up waiting for the turn; what has begun is completed.</param>
    public async ValueTask<IReadOnlyList<ConfigAlterationResult>> AlterConfigsAsync(
        IReadOnlyList<ConfigAlteration> alterations, bool validateOnly, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(alterations);
        var before = Current;
        var (error, message, results) = await RunAsync(
            image => _state.AlterConfigs(before = image, alterations, validateOnly), cancellation)
            .ConfigureAwait(false);
        if (results is null)
        {
            return [.. alterations.Select(
                alteration => new ConfigAlterationResult(alteration.Resource, error, message))];
        }

        foreach (var changed in results.Where(result => result.Error == ErrorCode.None && !validateOnly))
        {
            _logger.LogInformation("Configs of {Type} '{Name}' changed", changed.Resource.Type, changed.Resource.Name);
            TellCordon(before, changed.Resource);
        }

        return results;
    }

    /// <summary>Gives a broker a block of producer ids; KAFKA_STORAGE_ERROR if the log cannot be written.</summary>
    /// <param name="brokerId">The broker.</param>
    /// <param name="brokerEpoch">Its epoch.</param>
    /// <param name="cancellation">Gives up waiting for the turn; what has begun is completed.</param>
    public async ValueTask<ProducerIdBlock> AllocateProducerIdsAsync(
        int brokerId, long brokerEpoch, CancellationToken cancellation = default)
    {
        var outcome = await DecideAsync(
            (image, _) => ControllerState.AllocateProducerIds(image, brokerId, brokerEpoch, UnixMs),
            cancellation: cancellation).ConfigureAwait(false);
        return outcome.Error == ErrorCode.None ? outcome.Result : new ProducerIdBlock(outcome.Error, 0, 0);
    }
}
