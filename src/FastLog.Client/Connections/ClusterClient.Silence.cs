using System.Collections.Concurrent;
using FastLog.Client.Share;
using Microsoft.Extensions.Logging;

namespace FastLog.Client;

/// <content>
/// Brokers whose machines went silent. Nothing closes their connections, so a client would wait out its timeouts long
/// after the cluster has replaced them. While an answer is late, the other brokers are asked whether that has happened.
/// </content>
internal sealed partial class ClusterClient
{
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);

    private readonly bool _leavesSilentBrokers;
    private readonly CancellationTokenSource _closing = new();

    // When a broker was last seen to lose a partition to another, or to leave the cluster.
    private readonly ConcurrentDictionary<BrokerEndpoint, long> _replacedAt = new();
    private int _isWatching;

    /// <summary>Asks any broker, and one more whenever an answer is late. The first answer counts.</summary>
    /// <exception cref="KafkaException">None answers; says why the first did not.</exception>
    public async Task<T> AskAnyAsync<T>(
        Func<BrokerConnection, CancellationToken, Task<T>> ask, CancellationToken cancellationToken)
    {
        var untried = new Queue<BrokerEndpoint>(Candidates());
        if (!_leavesSilentBrokers || untried.Count == 1)
        {
            var connection = await AnyBrokerAsync(cancellationToken).ConfigureAwait(false);
            return await ask(connection, cancellationToken).ConfigureAwait(false);
        }

        using var decided = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        List<Task> waiting = [];
        Task<T>? first = null;
        try
        {
            while (untried.Count > 0 || waiting.Count > 0)
            {
                if (untried.TryDequeue(out var endpoint))
                {
                    var asked = AskAsync(endpoint, decided.Token);
                    first ??= asked;
                    waiting.Add(asked);
                }

                Task[] late = untried.Count > 0 ? [Task.Delay(Patience, _options.TimeProvider, decided.Token)] : [];
                var ended = await Task.WhenAny([.. waiting, .. late]).ConfigureAwait(false);
                cancellationToken.ThrowIfCancellationRequested();
                if (waiting.Remove(ended) && ended.Exception?.InnerException is not KafkaException)
                {
                    return await ((Task<T>)ended).ConfigureAwait(false);
                }
            }

            return await first!.ConfigureAwait(false);
        }
        finally
        {
            await decided.CancelAsync().ConfigureAwait(false);
        }

        async Task<T> AskAsync(BrokerEndpoint endpoint, CancellationToken token) =>
            await ask(await OpenAsync(endpoint, ConnectionUse.Requests, token).ConfigureAwait(false), token)
                .ConfigureAwait(false);
    }

    /// <summary>Whom to ask, in this order: the preferred broker, those with an open connection, the others, those that
    /// have just ended a connection (a faulty broker sends clients away so), one whose metadata were outdated, those
    /// that are late.</summary>
    private IEnumerable<BrokerEndpoint> Candidates()
    {
        HashSet<BrokerEndpoint> late = _leavesSilentBrokers ? [.. LateSlots().Select(slot => slot.Endpoint)] : [];
        var ending = _slots.Where(slot => slot.Value.WasJustLost).Select(slot => slot.Key.Endpoint).ToHashSet();
        var usual = _metadata.Brokers.Select(broker => broker.Endpoint).Concat(_bootstrap).Distinct()
            .OrderBy(late.Contains)
            .ThenBy(endpoint => endpoint == _outdated)
            .ThenBy(ending.Contains)
            .ThenBy(endpoint => _slots.GetValueOrDefault((endpoint, ConnectionUse.Requests))?.Open is null);
        return _preferred.Union(usual);
    }

    private IEnumerable<(BrokerEndpoint Endpoint, ConnectionUse Use, BrokerSlot Slot, TimeSpan Wait)> LateSlots()
    {
        foreach (var ((endpoint, use), slot) in SlotsInOrder())
        {
            var heldMs = (use, _options) switch
            {
                (ConnectionUse.Fetch, ConsumerOptions consumer) => consumer.FetchMaxWaitMs,
                (ConnectionUse.Share, ShareConsumerOptions consumer) => consumer.FetchMaxWaitMs,
                _ => 0,
            };
            if (slot.LongestWait is var wait && wait > Patience + TimeSpan.FromMilliseconds(heldMs))
            {
                yield return (endpoint, use, slot, wait);
            }
        }
    }

    private void NoteReplaced(ClusterMetadata known, ClusterMetadata answer)
    {
        if (!_leavesSilentBrokers)
        {
            return;
        }

        var deposed = answer.Topics
            .SelectMany(topic => topic.Partitions, (topic, now) => (now, before: known.LeaderOf(topic.Name, now.Index)))
            .Where(leader => leader.now.LeaderId >= 0 && leader.now.LeaderId != leader.before)
            .Select(leader => leader.before)
            .ToHashSet();
        foreach (var broker in known.Brokers)
        {
            if (deposed.Contains(broker.NodeId) || answer.Broker(broker.NodeId)?.Endpoint != broker.Endpoint)
            {
                _replacedAt[broker.Endpoint] = _options.TimeProvider.GetTimestamp();
            }
        }

        // A single broker has no successor.
        if (answer.Brokers.Count > 1 && Interlocked.Exchange(ref _isWatching, 1) == 0)
        {
            using (ExecutionContext.SuppressFlow())
            {
                _ = Task.Run(WatchAsync);
            }
        }
    }

    private async Task WatchAsync()
    {
        using var ticks = new PeriodicTimer(Patience / 2, _options.TimeProvider);
        var askedAt = _options.TimeProvider.GetTimestamp();
        try
        {
            while (await ticks.WaitForNextTickAsync(_closing.Token).ConfigureAwait(false))
            {
                // Ever more rarely, so that the clients of a busy cluster do not add much to its load.
                var late = LateSlots().ToList();
                if (late.Count > 0 && _options.TimeProvider.GetElapsedTime(askedAt) > late.Min(slot => slot.Wait) / 8)
                {
                    await LeaveReplacedAsync(late.Exists(slot => slot.Use != ConnectionUse.Membership))
                        .ConfigureAwait(false);
                    askedAt = _options.TimeProvider.GetTimestamp();
                }
            }
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            // Closed.
        }
    }

    /// <summary>Ends the connections that wait for a broker that was replaced meanwhile. Their users go on as after any
    /// lost connection.</summary>
    private async Task LeaveReplacedAsync(bool asksForLeaders)
    {
        try
        {
            string[] topics = asksForLeaders ? [.. _metadata.Topics.Select(topic => topic.Name)] : [];
            await RefreshAsync(topics, allowAutoTopicCreation: false, _closing.Token).ConfigureAwait(false);
        }
        catch (KafkaException e)
        {
            Logger.LogDebug("no metadata: {Reason}", e.Message);
            return;
        }

        foreach (var (endpoint, use, slot, wait) in LateSlots())
        {
            if (use == ConnectionUse.Produce && WouldStoreTwice(endpoint))
            {
                continue;
            }

            // A join waits for the other members of its group, however the leaders change meanwhile.
            if (_replacedAt.TryGetValue(endpoint, out var at) && (!IsNamed(endpoint)
                || (use != ConnectionUse.Membership && _options.TimeProvider.GetElapsedTime(at) < wait + Patience)))
            {
                Logger.LogWarning(
                    "the broker {Endpoint} does not answer, and other brokers have taken over its partitions",
                    endpoint);
                await slot.AbandonAsync().ConfigureAwait(false);
            }
        }
    }

    /// <summary>A broker that still leads a partition may only be slow. Without idempotence it would store both the
    /// requests that wait and those that repeat them.</summary>
    private bool WouldStoreTwice(BrokerEndpoint endpoint) =>
        _options is ProducerOptions { IsIdempotent: false }
        && _metadata.Topics.SelectMany(topic => topic.Partitions)
            .Any(partition => _metadata.Broker(partition.LeaderId)?.Endpoint == endpoint);
}
