using FastLog.Protocol.Messages;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication;

/// <summary>Sends a fetcher's <see cref="SyncReport"/>s in order, over a connection of their own. One that is lost
/// costs time only: the next fetch tells the same.</summary>
internal sealed class SyncReporter(int leaderId, ILeaderConnector connector, ILogger logger, CancellationToken stopping)
    : IAsyncDisposable
{
    private const int ConnectPauseMs = 1_000;
    private const int LateAnswerMs = 100;

    private Task _earlier = Task.CompletedTask;
    private Task _last = Task.CompletedTask;
    private volatile ILeaderConnection? _connection;
    private long _connectAtMs = long.MinValue;
    private long _sentMs;

    /// <summary>Whether a report would leave soon. Without a connection, this begins to make one.</summary>
    public bool GetReady(long nowMs)
    {
        if (_connection is not { IsOpen: true } && _last.IsCompleted && nowMs >= _connectAtMs)
        {
            _connectAtMs = nowMs + ConnectPauseMs;
            Enqueue(ConnectAsync);
        }

        return _connection is { IsOpen: true } && _earlier.IsCompleted
            && (_last.IsCompleted || nowMs - _sentMs < LateAnswerMs);
    }

    /// <summary>Reports on a fetch; only after <see cref="GetReady"/> has agreed.</summary>
    public void Send(FetchRequest fetch, SyncReport news, long nowMs)
    {
        _sentMs = nowMs;
        var report = new FetchRequest
        {
            ReplicaId = fetch.ReplicaId,
            ReplicaState = { ReplicaId = fetch.ReplicaState.ReplicaId },
            SessionId = fetch.SessionId,
            SessionEpoch = fetch.SessionEpoch,
            SyncReport = (sbyte)news,
        };
        Enqueue(() => _connection!.RequestAsync(report, stopping));
    }

    public async ValueTask DisposeAsync()
    {
        await _last.ConfigureAwait(false);
        await CloseAsync().ConfigureAwait(false);
    }

    private ValueTask CloseAsync() => _connection?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task ConnectAsync()
    {
        await CloseAsync().ConfigureAwait(false);
        _connection = null;
        _connection = await connector.ConnectAsync(leaderId, stopping).ConfigureAwait(false);
    }

    private void Enqueue(Func<Task> step) => (_earlier, _last) = (_last, RunAfterAsync(_last, step));

    private async Task RunAfterAsync(Task earlier, Func<Task> step)
    {
        await earlier.ConfigureAwait(false);
#pragma warning disable CA1031 // The fetcher goes on without reports, and tells of its own trouble.
        try
        {
            await step().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            logger.LogDebug(
                e,
                "This follower could not report to its leader, broker {Leader}, which offsets it has synced to disk",
                leaderId);
        }
#pragma warning restore CA1031
    }
}
