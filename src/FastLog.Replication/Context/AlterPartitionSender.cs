using FastLog.Metadata.Control;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Context;

/// <summary>
/// Takes the changes of in-sync replicas to the controller: one request at a time, with what came up while the one
/// before was under way (Kafka's AlterPartitionSender). Thread-safe.
/// </summary>
/// <param name="nodeId">This broker.</param>
/// <param name="brokerEpoch">The epoch of its registration.</param>
/// <param name="controller">Reaches the active controller.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Where refusals are told.</param>
/// <param name="background">Where requests are made; null for the threads of the pool.</param>
internal sealed class AlterPartitionSender(
    int nodeId,
    Func<long> brokerEpoch,
    IControllerChannel controller,
    TimeProvider time,
    ILogger logger,
    BackgroundWork? background = null)
    : IIsrChanges, IDisposable
{
    // A broker that goes or comes changes thousands at once: those are counted, and named only for who debugs.
    private const int NamedMax = 10;

    // A controller with little memory takes only small requests, and one that it refuses would be sent for ever.
    private const int PartitionsPerRequestMax = 1000;

    private static readonly TimeSpan RetryBackoff = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly Dictionary<(Guid TopicId, int Index), Item> _waiting = [];
    private readonly Queue<(Guid TopicId, int Index)> _order = new();
    private bool _isSending;
    private long _shrinksCount;
    private long _expandsCount;
    private long _failuresCount;

    /// <summary>Changes by which replicas left.</summary>
    public long ShrinksCount => Volatile.Read(ref _shrinksCount);

    /// <summary>Changes by which replicas joined.</summary>
    public long ExpandsCount => Volatile.Read(ref _expandsCount);

    /// <summary>Changes that the controller refused, or did not hear of.</summary>
    public long FailuresCount => Volatile.Read(ref _failuresCount);

    /// <inheritdoc/>
    public void Submit(IIsrProposer partition, IsrChange change)
    {
        lock (_lock)
        {
            Enqueue((partition.TopicId, partition.Index), new Item(partition, change));
            if (_isSending)
            {
                return;
            }

            _isSending = true;
        }

        _ = (background ?? BackgroundWork.OnPool).Run(SendAllAsync);
    }

    /// <summary>Asks for nothing more.</summary>
    public void Dispose() => _stopping.Cancel();

    // Threads submit in any order. A leader waits for the answer to its latest change, and asks for no other meanwhile.
    private void Enqueue((Guid TopicId, int Index) key, Item item)
    {
        if (_waiting.TryAdd(key, item))
        {
            // Changes that are refused again and again go to the end, so that they keep no others waiting.
            _order.Enqueue(key);
        }
        else if (_waiting[key].Change.PartitionEpoch <= item.Change.PartitionEpoch)
        {
            _waiting[key] = item;
        }
    }

    private async Task SendAllAsync()
    {
        while (TakeWaiting() is { } items)
        {
            var failed = !await TrySendAsync(items).ConfigureAwait(false);
            if (failed)
            {
                // What could not be told is told again, with whatever came up since.
                await DelayAsync().ConfigureAwait(false);
            }
        }
    }

    private Dictionary<(Guid TopicId, int Index), Item>? TakeWaiting()
    {
        lock (_lock)
        {
            if (_waiting.Count == 0 || _stopping.IsCancellationRequested)
            {
                _isSending = false;
                return null;
            }

            var items = new Dictionary<(Guid TopicId, int Index), Item>();
            while (items.Count < PartitionsPerRequestMax && _order.TryDequeue(out var key))
            {
                items[key] = _waiting[key];
                _waiting.Remove(key);
            }

            return items;
        }
    }

    /// <summary>False when something has to be asked for again.</summary>
    private async Task<bool> TrySendAsync(Dictionary<(Guid TopicId, int Index), Item> items)
    {
        var answers = new Dictionary<(Guid TopicId, int Index), IsrAnswer>();
        var error = ErrorCode.None;
        try
        {
            var response = await controller
                .SendAsync(RequestOf(items.Values), RequestTimeout, _stopping.Token)
                .ConfigureAwait(false);
            error = response.ErrorCode;
            foreach (var topic in response.Topics)
            {
                foreach (var partition in topic.Partitions)
                {
                    answers[(topic.TopicId, partition.PartitionIndex)] = new IsrAnswer(
                        partition.ErrorCode, partition.LeaderEpoch, partition.PartitionEpoch, [.. partition.Isr]);
                }
            }
        }
        catch (Exception e) when (e is TimeoutException or IOException or OperationCanceledException)
        {
            error = ErrorCode.RequestTimedOut;
            logger.LogDebug(
                e,
                "The request to the controller for {Count} change(s) of in-sync replicas failed or timed out",
                items.Count);
        }

        if (error != ErrorCode.None)
        {
            logger.LogWarning(
                "The controller refused {Count} change(s) of in-sync replicas: {Error}", items.Count, error);
        }

        var level = items.Count > NamedMax ? LogLevel.Debug : LogLevel.Information;
        if (items.Count > NamedMax)
        {
            logger.LogInformation(
                "Changing the in-sync replicas of {Count} partitions; debug logging lists each one", items.Count);
        }

        var isSettled = true;
        foreach (var (key, item) in items)
        {
            var answer = error != ErrorCode.None ? IsrAnswer.Failed(error)
                : answers.GetValueOrDefault(key, IsrAnswer.Failed(ErrorCode.UnknownServerError));
            isSettled &= Settle(key, item, answer, level);
        }

        return isSettled;
    }

    private bool Settle((Guid TopicId, int Index) key, Item item, in IsrAnswer answer, LogLevel level)
    {
        Count(item.Change, answer.Error);
        if (logger.IsEnabled(level))
        {
            logger.Log(
                level,
                "{Partition}: in-sync replicas {Isr}: {Answer}",
                item.Partition,
                string.Join(',', item.Change.Isr.Select(member => member.BrokerId)),
                answer.Error == ErrorCode.None ? "agreed" : answer.Error.ToString());
        }

        if (!item.Partition.OnAnswer(item.Change, answer))
        {
            return true;
        }

        lock (_lock)
        {
            Enqueue(key, item);
        }

        return false;
    }

    private void Count(IsrChange change, ErrorCode error)
    {
        ref var counter = ref _failuresCount;
        if (error == ErrorCode.None)
        {
            if (change.KeepsMembers)
            {
                return;
            }

            counter = ref change.IsExpansion ? ref _expandsCount : ref _shrinksCount;
        }

        Interlocked.Increment(ref counter);
    }

    private AlterPartitionRequest RequestOf(IEnumerable<Item> items)
    {
        var request = new AlterPartitionRequest { BrokerId = nodeId, BrokerEpoch = brokerEpoch() };
        foreach (var topic in items.GroupBy(item => item.Partition.TopicId))
        {
            var topicEntry = request.Topics.Add();
            topicEntry.TopicId = topic.Key;
            foreach (var item in topic)
            {
                var entry = topicEntry.Partitions.Add();
                entry.PartitionIndex = item.Partition.Index;
                entry.LeaderEpoch = item.Change.LeaderEpoch;
                entry.PartitionEpoch = item.Change.PartitionEpoch;
                if (item.Change.GoesOnAt is { } end)
                {
                    (entry.GoesOnAtOffset, entry.GoesOnAtEpoch) = (end, item.Partition.EpochOf(end - 1));
                }

                foreach (var member in item.Change.Isr)
                {
                    var state = entry.NewIsrWithEpochs.Add();
                    state.BrokerId = member.BrokerId;
                    state.BrokerEpoch = member.BrokerId == nodeId ? request.BrokerEpoch : member.BrokerEpoch;
                }
            }
        }

        return request;
    }

    private async Task DelayAsync()
    {
        try
        {
            await Task.Delay(RetryBackoff, time, _stopping.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // Nothing is asked for any more.
        }
    }

    private sealed record Item(IIsrProposer Partition, IsrChange Change);
}
