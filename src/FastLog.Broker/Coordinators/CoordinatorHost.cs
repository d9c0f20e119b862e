using FastLog.Broker.Authorization;
using FastLog.Broker.Groups;
using FastLog.Broker.Producers;
using FastLog.Broker.Shares;
using FastLog.Broker.Transactions;
using FastLog.Cluster.Node;
using FastLog.Configs;
using FastLog.Coordination;
using FastLog.Coordination.Runtime;
using FastLog.Coordination.Transactions;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Records;
using Microsoft.Extensions.Logging;

namespace FastLog.Broker.Coordinators;

/// <summary>
/// Runs the coordinators of a broker and keeps them in line with the metadata: which partitions of their topics are led
/// here, and which topics are gone. Changes are followed one after another, in the background of those who made them.
/// </summary>
public sealed class CoordinatorHost : IAsyncDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly Lock _gate = new();
    private readonly List<(string Topic, Action<MetadataDelta?> Follow)> _hosted = [];
    private readonly IBrokerNode _node;
    private readonly BackgroundWork _background;
    private readonly ILogger _logger;
    private volatile Task _followed = Task.CompletedTask;
    private bool _isEnded;

    public CoordinatorHost(
        IBrokerNode node,
        BrokerConfig config,
        ProducerIds producerIds,
        BackgroundWork background,
        ILoggerFactory loggers,
        TimeProvider time,
        Authorizer? authorizer)
    {
        (_node, _background, _logger) = (node, background, loggers.CreateLogger<CoordinatorHost>());
        Groups = GroupSetup.Create(ContextOf<GroupCoordinator>(), config);
        Transactions = new(ContextOf<TransactionCoordinator>(), config.Transactions, Groups, producerIds);
        Shares = new(ContextOf<ShareService>() with { Authorizer = authorizer }, config.Shares, Groups);
        Host(InternalTopics.ConsumerOffsets, Groups.Shards, config.OffsetsLoadBufferBytes, delta =>
        {
            var ids = delta.RemovedTopics.ToDictionary(topic => topic.Name, topic => topic.Id, StringComparer.Ordinal);
            Groups.DeleteTopics(ids.Keys.ToHashSet(StringComparer.Ordinal), ids);
        });
        Host(InternalTopics.TransactionState, Transactions.Coordinator.Shards, config.Transactions.LoadBufferBytes);
        Host(InternalTopics.ShareGroupState, Shares.Shards, config.Shares.LoadBufferBytes, delta =>
            Shares.DeleteTopics(delta.ErasedTopicIds.ToHashSet()));
        _hosted.Add((InternalTopics.ShareGroupState, _ => Shares.FollowShareVersion()));
        node.Metadata.Published += Follow;
        node.Replicas.Retried += Follow;
        Follow();

        CoordinatorContext ContextOf<T>() => new(node, background, time, loggers.CreateLogger<T>(), _stopping.Token);
    }

    /// <summary>The group coordinator.</summary>
    public GroupCoordinator Groups { get; }

    /// <summary>The transaction coordinator, and what carries its markers and questions between brokers.</summary>
    public TransactionService Transactions { get; }

    /// <summary>The share coordinator, and the share partitions that are led here.</summary>
    public ShareService Shares { get; }

    /// <summary>Completes when all changes so far have been followed: a new topic has its coordinators then.</summary>
    public Task Followed => _followed;

    /// <summary>For how long each coordinator has waited for a disk.</summary>
    public IEnumerable<QueueProgress> Progress =>
        [Groups.Shards.Progress, Transactions.Coordinator.Shards.Progress, Shares.Shards.Progress];

    /// <summary>Whether <see cref="IsReplaced"/> holds for any coordinator here.</summary>
    public bool IsAnyReplaced => _hosted.Exists(hosted => Enumerable
        .Range(0, _node.Image.FindTopic(hosted.Topic)?.PartitionsCount ?? 0)
        .Any(index => IsReplaced(hosted.Topic, index)));

    /// <summary>Whether this broker has given up a coordinator's partition, and cannot learn who leads it.</summary>
    public bool IsReplaced(string topic, int index) =>
        _node.Replicas.Find(topic, index) is { IsLeftBehind: true };

    /// <summary>A sentence for each partition that a coordinator cannot load.</summary>
    public IEnumerable<string> FindProblems() =>
        [.. Groups.Shards.Problems, .. Transactions.Coordinator.Shards.Problems, .. Shares.Shards.Problems];

    /// <summary>Answers all who wait, and writes nothing more.</summary>
    public async ValueTask DisposeAsync()
    {
        _node.Metadata.Published -= Follow;
        _node.Replicas.Retried -= Follow;
        lock (_gate)
        {
            _isEnded = true;
        }

        await _followed.ConfigureAwait(false);
        await _stopping.CancelAsync().ConfigureAwait(false);
        Shares.Dispose();
        Transactions.Coordinator.Dispose();
        Groups.Dispose();
    }

    private void Host<TShard>(
        string topic, ShardTable<TShard> shards, int readBytesMax, Action<MetadataDelta>? forget = null)
        where TShard : class, IShard
    {
        _hosted.Add((topic, FollowTopic));

        void FollowTopic(MetadataDelta? deleted)
        {
            var known = shards.Runners.Select(runner => (PartitionCoordinatorLog)runner.Log).ToList();
            var logs = new ICoordinatorLog?[_node.Image.FindTopic(topic)?.PartitionsCount ?? 0];
            for (var i = 0; i < logs.Length; i++)
            {
                if (_node.Replicas.Find(topic, i) is { } partition)
                {
                    logs[i] = known.Find(log => ReferenceEquals(log.Partition, partition))
                        ?? new PartitionCoordinatorLog(partition, readBytesMax) { FindRivals = () => _node.Rivals };
                }
            }

            shards.Follow(logs);
            if (deleted is not null && logs.Length > 0)
            {
                forget?.Invoke(deleted);
            }
        }
    }

    private void Follow(MetadataDelta delta)
    {
        var deleted = delta.RemovedTopics.Any() || delta.ErasedTopicIds.Any() || delta.HasRestoredTopics ? delta : null;
        if (deleted is not null || ShareService.IsConcernedBy(delta)
            || delta.TouchedTopicIds.Any(id => delta.After.FindTopic(id) is { IsInternal: true }))
        {
            FollowInTurn(deleted);
        }
    }

    private void Follow() => FollowInTurn(deleted: null);

    // With the change that has deleted, purged or restored topics, if this is one.
    private void FollowInTurn(MetadataDelta? deleted)
    {
        lock (_gate)
        {
            if (!_isEnded)
            {
                var (before, done) = (_followed, _background.NewSignal());
                _followed = done.Task;
                _ = _background.Run(() => FollowAsync(before, deleted, done));
            }
        }
    }

    private async Task FollowAsync(Task before, MetadataDelta? deleted, TaskCompletionSource done)
    {
        await before.ConfigureAwait(false);
        foreach (var (topic, follow) in _hosted)
        {
#pragma warning disable CA1031 // What goes wrong with one change must not keep a coordinator from following the next.
            try
            {
                follow(deleted);
            }
            catch (Exception e)
            {
                _logger.LogError(
                    e,
                    "The coordinator of {Topic} could not follow a change of the metadata: until this broker is "
                    + "restarted, it may refuse some requests and keep state for deleted topics",
                    topic);
            }
#pragma warning restore CA1031
        }

        _background.Give(done);
    }
}
