using System.Runtime.ExceptionServices;
using FastLog.Platform;
using FastLog.Protocol;
using Microsoft.Extensions.Logging;

namespace FastLog.Coordination.Runtime;

/// <content>
/// Turns that cannot run yet. While a batch waits for the disk, they wait here in their order, and no thread waits with
/// them. Whoever ends a turn runs those that wait.
/// </content>
public sealed partial class ShardRunner<TShard>
{
    // Each connection bounds its requests, but clients that give up on a hanging disk come again on new ones.
    private const int WaitingCountMax = 65_536;

    // After so many requests of others, a thread leaves the rest to the pool.
    private const int ServedCountMax = 256;

    private readonly Queue<Waiter> _waiting = [];
    private QueueProgress.Ticket? _wait;
    private bool _areDeadlinesDue;

    /// <summary>Is told for how long the shard waits for its disk.</summary>
    internal QueueProgress? Progress { get; init; }

    private bool IsBusy => _isInTurn || _appending is not null;

    /// <summary>Runs turns in a row. Each is asked for when the records of the one before are in the state.</summary>
    /// <param name="turns">The turns.</param>
    /// <param name="refuse">Called for a turn that breaks, and when the rest will not run.</param>
    internal void RunSeries(IEnumerable<Action<TShard, Turn>> turns, Action<ErrorCode>? refuse)
    {
        lock (_turns)
        {
            _waiting.Enqueue(new(turns.GetEnumerator(), null, refuse));
        }

        RunWaiting();
    }

    /// <summary><see cref="Run"/>, for a caller that wants to use the request's objects again.</summary>
    /// <returns>False if the turn has yet to run.</returns>
    internal bool RunOrQueue(Action<TShard, Turn> decide, Action<ErrorCode> refuse)
    {
        var ready = new Ready(null, _refusal, Refuse: refuse);
        var hasQueued = false;
        if (ready.Error == ErrorCode.None)
        {
            lock (_turns)
            {
                if (!IsActive || _waiting.Count >= WaitingCountMax)
                {
                    ready = ready with { Error = IsActive ? RefuseWaiting() : _refusal };
                }
                else if (IsBusy || _waiting.Count > 0)
                {
                    _waiting.Enqueue(new(null, decide, refuse));
                    return false;
                }
                else
                {
                    ready = RunTurn(decide, refuse);
                    hasQueued = _waiting.Count > 0;
                }
            }
        }

        try
        {
            ready.Go();
        }
        finally
        {
            // Even when an answer throws: later requests would queue behind turns that nobody runs.
            if (hasQueued)
            {
                RunWaiting();
            }
        }

        return true;
    }

    private ErrorCode RefuseWaiting()
    {
        if (TryBeginSilence())
        {
            _options.Logger.LogWarning(
                "{Log}: requests are refused, because the limit of {Count} that wait for the disk is reached",
                _log,
                WaitingCountMax);
        }

        return ErrorCode.CoordinatorNotAvailable;
    }

    private void Resume(Turn turn, Task<(ErrorCode Error, long EndOffset)> append)
    {
        Ready ready;
        lock (_turns)
        {
            if (_appending == turn && append.Exception?.InnerException is { } failure)
            {
                // The log may have the batch or lack it.
                Abandon(failure);
            }

            ready = _appending == turn ? EndAppending(append.Result) : default;
            QueueDeadlines();
        }

        Give(ready);
        RunWaiting();
    }

    private void RunWaiting()
    {
        for (var servedCount = 0; servedCount < ServedCountMax;)
        {
            Ready ready;
            lock (_turns)
            {
                if (IsBusy || !_waiting.TryPeek(out var first))
                {
                    return;
                }

                // A failed log may have taken the batch that the state lacks.
                var refusal = IsActive && _log.IsFailed ? ErrorCode.NotCoordinator : _refusal;
                if (refusal == ErrorCode.None && first.Series is { } series && TakeNext(series) is { } next)
                {
                    ready = RunTurn(next, first.Refuse);
                }
                else
                {
                    _waiting.Dequeue();
                    servedCount++;
                    ready = refusal == ErrorCode.None && first.Decide is { } decide
                        ? RunTurn(decide, first.Refuse)
                        : new Ready(null, refusal, Refuse: first.Refuse);
                }
            }

            Give(ready);
        }

        NodeEnvironment.Current.Queue(static runner => runner.RunWaiting(), this);
    }

    // A series ends with its exception, and may take a deadline with it. So that counts as a turn that breaks.
    private static Action<TShard, Turn>? TakeNext(IEnumerator<Action<TShard, Turn>> series)
    {
#pragma warning disable CA1031 // The turn throws it again.
        try
        {
            return series.MoveNext() ? series.Current : null;
        }
        catch (Exception e)
        {
            return (_, _) => ExceptionDispatchInfo.Throw(e);
        }
#pragma warning restore CA1031
    }

    // The thread serves other requests too, and the turns that wait depend on it.
    private void Give(in Ready ready)
    {
#pragma warning disable CA1031 // A bug that one answer meets must end neither the process nor the coordinator.
        try
        {
            ready.Go();
        }
        catch (Exception e)
        {
            _options.Logger.LogError(e, "{Log}: the coordinator hit an unexpected error while it answered", _log);
        }
#pragma warning restore CA1031
    }

    private void OnTimer()
    {
        lock (_turns)
        {
            _areDeadlinesDue = true;
            QueueDeadlines();
        }

        RunWaiting();
    }

    // Only when the disk has answered: a member whose heartbeat has waited for it must not lose its session.
    private void QueueDeadlines()
    {
        if (_areDeadlinesDue && _appending is null)
        {
            _areDeadlinesDue = false;
            _waiting.Enqueue(new(DeadlineTurns(_options.Clock.NowMs).GetEnumerator(), null, null));
        }
    }

    private IEnumerable<Action<TShard, Turn>> DeadlineTurns(long dueMs)
    {
        while (_shard.Deadlines.TakeDue(dueMs) is { } deadline)
        {
            yield return (_, turn) => deadline.Run(turn);
        }

        _timerAtMs = null;
        SetTimer();
    }

    private async Task<int> ReadOnDiskAsync(Func<int> read)
    {
        if (_log.Disk is not { } disk)
        {
            return read();
        }

        BeginWait();
        try
        {
            return await disk.RunAsync(DiskClass.Replica, read).ConfigureAwait(false);
        }
        finally
        {
            EndWait();
        }
    }

    private void BeginWait()
    {
        lock (_turns)
        {
            _wait = _isEnded ? null : Progress?.Begin(_name);
        }
    }

    private void EndWait()
    {
        lock (_turns)
        {
            _wait?.Dispose();
            _wait = null;
        }
    }

    /// <summary>Either a series of turns, or the one turn of a request.</summary>
    private readonly record struct Waiter(
        IEnumerator<Action<TShard, Turn>>? Series, Action<TShard, Turn>? Decide, Action<ErrorCode>? Refuse);
}
