using System.Collections.Concurrent;
using System.Net.Sockets;
using FastLog.Interop.Cluster;
using FastLog.Interop.Wire;

namespace FastLog.Interop.Chaos;

/// <summary>Asks a group's coordinator for its offsets, again and again, whoever that is at the moment.</summary>
internal sealed class GroupObserver : IAsyncDisposable
{
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan AnswerTimeMax = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<ClusterNode, WireClient> _clients = new();
    private readonly TimeSpan _period;
    private readonly Task _asking;

    /// <summary>Begins to ask, so many times less often than usual.</summary>
    public GroupObserver(
        History history, ServerCluster cluster, string group, string topic, int partitions, int slowdown)
    {
        _period = Pace * slowdown;
        _asking = Task.Run(() => AskAsync(history, cluster, group, topic, partitions));
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _asking;
        await Task.WhenAll(_clients.Keys.Select(CloseAsync));
        _stop.Dispose();
    }

    private async Task AskAsync(History history, ServerCluster cluster, string group, string topic, int partitions)
    {
        using var pace = new PeriodicTimer(_period);
        while (!_stop.IsCancellationRequested)
        {
            for (var partition = 0; partition < partitions; partition++)
            {
                history.Add(new HistoryEvent(HistoryKind.Asked, group, partition));
            }

            var offsets = await TryAskAsync(cluster, group, topic, partitions) ?? [];
            for (var partition = 0; partition < offsets.Length; partition++)
            {
                history.Add(new HistoryEvent(HistoryKind.Found, group, partition, offsets[partition]));
            }

            await pace.WaitForNextTickAsync();
        }
    }

    private async Task<long[]?> TryAskAsync(ServerCluster cluster, string group, string topic, int partitions)
    {
        // A node that was paused or cut off still takes itself for what it was: the majority knows.
        var answers = await Task.WhenAll(cluster.Brokers.Select(node => TryAsync(node, async client =>
            await client.TryFindCoordinatorAsync(group))));
        var coordinator = answers.GroupBy(id => id).Where(same => same.Count() * 2 > answers.Length)
            .Select(same => same.Key).FirstOrDefault();
        return coordinator is null
            ? null
            : await TryAsync(
                cluster.Node(coordinator.Value), client => client.TryCommittedAsync(group, topic, partitions));
    }

    // Null when nobody is there, or nobody answers.
    private async Task<T?> TryAsync<T>(ClusterNode node, Func<WireClient, Task<T?>> ask)
    {
        try
        {
            var client = _clients.GetValueOrDefault(node) ?? (_clients[node] = await node.OpenAsync());
            return await ask(client).WaitAsync(AnswerTimeMax);
        }
        catch (Exception e) when (e is IOException or TimeoutException or SocketException)
        {
            await CloseAsync(node);
            return default;
        }
    }

    private async Task CloseAsync(ClusterNode node)
    {
        if (_clients.TryRemove(node, out var client))
        {
            await client.DisposeAsync();
        }
    }
}
