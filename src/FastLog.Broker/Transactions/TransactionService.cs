using FastLog.Broker.Coordinators;
using FastLog.Broker.Producers;
using FastLog.Configs;
using FastLog.Coordination;
using FastLog.Coordination.Runtime;
using FastLog.Coordination.Transactions;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Broker.Transactions;

/// <summary>Wires a broker's parts of transactions together.</summary>
public sealed class TransactionService
{
    private readonly ProducerIds _producerIds;
    private readonly MarkerSender _markers;

    public TransactionService(
        CoordinatorContext context, TransactionConfig config, GroupCoordinator groups, ProducerIds producerIds)
    {
        var node = context.Node;
        _producerIds = producerIds;
        MarkerWriter = new MarkerWriter(context, groups);
        _markers = new MarkerSender(context, MarkerWriter, () => Coordinator!.Shards);
        var options = new TransactionCoordinatorOptions
        {
            TimeoutMsMax = config.TimeoutMsMax,
            IdExpirationMs = config.IdExpirationMs,
            MayWriteFlexible = () => node.Image.Features.GetValueOrDefault(FeatureLevels.TransactionVersion) > 0,
        };
        Coordinator = new(options, _markers.Send, context.RunnerOptions("transactions", CompressionType.None));
        Partitions = new TransactionPartitions(context, Coordinator, _markers);
    }

    /// <summary>The coordinator.</summary>
    public TransactionCoordinator Coordinator { get; }

    /// <summary>Writes markers to partitions that are led here, whoever coordinates.</summary>
    public MarkerWriter MarkerWriter { get; }

    /// <summary>Makes partitions part of transactions, wherever those are coordinated.</summary>
    public TransactionPartitions Partitions { get; }

    /// <inheritdoc cref="MarkerSender.WaitForEndAsync"/>
    public Task WaitForMarkersAsync(string transactionalId) => _markers.WaitForEndAsync(transactionalId);

    /// <summary>Asks the shard that keeps a transactional id, which may need a new producer id.</summary>
    /// <param name="transactionalId">The id.</param>
    /// <param name="decide">Has the shard decide.</param>
    public async Task<TResponse> DecideAsync<TResponse>(string transactionalId, Decision<TResponse> decide)
        where TResponse : class, IFailable, new()
    {
        long? newProducerId = null;
        while (true)
        {
            var answer = Coordinator.Shards.AskAsync<TResponse?>(
                transactionalId,
                (shard, turn, reply) =>
                {
                    if (!decide(shard, turn, newProducerId, reply))
                    {
                        reply(null);
                    }
                },
                ShardAnswer.Failed<TResponse>);
            if (await answer.ConfigureAwait(false) is { } response)
            {
                return response;
            }

            (var refusal, newProducerId) = await _producerIds.NextAsync().ConfigureAwait(false);
            if (refusal != ErrorCode.None)
            {
                return ShardAnswer.Failed<TResponse>(refusal);
            }
        }
    }

    /// <summary>
    /// Has the shard decide about a transactional id; false when it needs a new producer id to do so.
    /// </summary>
    public delegate bool Decision<TResponse>(
        TransactionShard shard, Turn turn, long? newProducerId, Action<TResponse> reply);
}
