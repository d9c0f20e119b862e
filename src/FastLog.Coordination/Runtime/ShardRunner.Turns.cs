using FastLog.Protocol;
using FastLog.Records;
using Microsoft.Extensions.Logging;

namespace FastLog.Coordination.Runtime;

/// <content>One turn: deciding, appending, replaying and answering. All of it runs under the lock of turns.</content>
public sealed partial class ShardRunner<TShard>
{
    // As long as Kafka waits before it tries again what a timer could not do.
    private const int RefusedDeadlineDelayMs = 500;

    // The turn whose batch waits for the disk. The state does not show its records yet, so no other turn may run.
    private Turn? _appending;
    private bool _isInTurn;
    private long _silentUntilMs = long.MinValue;

    // The last append that waited for the disk. It may reach the log although its turn was given up.
    private Task _lastAppend = Task.CompletedTask;

    private Turn NewTurn() =>
        new(_options.Clock.NowMs, _shard.TakeView()) { WallMs = _options.Clock.WallMs, LeaderEpoch = _log.LeaderEpoch };

    private Ready RunTurn(Action<TShard, Turn> decide, Action<ErrorCode>? refuse)
    {
        var ready = RunGuarded(turn: null, decide, static (runner, turn, decision) =>
        {
            decision(runner._shard, turn);
            return runner.Complete(turn);
        });
        return ready.IsBroken ? ready with { Refuse = refuse } : ready;
    }

    /// <summary>Ends the turn whose batch waited for the disk, unless the shard has given it up.</summary>
    private Ready EndAppending((ErrorCode Error, long EndOffset) appended)
    {
        if (_appending is not { } turn)
        {
            return default;
        }

        _appending = null;
        EndWait();
        return RunGuarded(turn, appended, static (runner, ended, outcome) => runner.Conclude(ended, outcome));
    }

    private Ready RunGuarded<TState>(Turn? turn, TState state, Func<ShardRunner<TShard>, Turn, TState, Ready> step)
    {
        _isInTurn = true;
#pragma warning disable CA1031 // A bug that one request meets must end neither the process nor other shards.
        try
        {
            return step(this, turn ??= NewTurn(), state);
        }
        catch (Exception e)
        {
            _appending = _appending == turn ? null : _appending;
            Abandon(e);

            // Nobody else would answer those whom the turn was about to answer.
            var answers = turn is null ? null : new TurnAnswers<TShard>(turn.Answers);
            return new Ready(answers, ErrorCode.UnknownServerError, IsBroken: true);
        }
#pragma warning restore CA1031
        finally
        {
            _isInTurn = false;
            // Even when a bug ended the turn: other deadlines must not wait for the next request.
            SetTimer();
        }
    }

    // A turn changes the state also without records, and the log may have a batch that the state lacks. Only loading
    // the log again undoes all of that.
    private void Abandon(Exception cause)
    {
        try
        {
            _options.Logger.LogError(
                cause,
                "{Log}: the coordinator hit an unexpected error in a request or a timer, and loads its state again; "
                + "clients that wait for it get UNKNOWN_SERVER_ERROR or NOT_COORDINATOR",
                _log);
        }
        finally
        {
            Fail(cause);
        }
    }

    private Ready Complete(Turn turn)
    {
        if (turn.Warning is { } warning)
        {
            _options.Logger.LogWarning("{Log}: {Warning}", _log, warning);
        }

        if (turn.Records.Count == 0 && turn.Marker is null)
        {
            return AnswersOf(turn);
        }

        var append = AppendAsync(turn);
        if (append.IsCompleted)
        {
            return Conclude(turn, append.Result);
        }

        var appended = append.AsTask();
        (_appending, _lastAppend) = (turn, appended);
        BeginWait();
        new Resumption(this, turn, appended).Await();
        return default;
    }

    private Ready Conclude(Turn turn, (ErrorCode Error, long EndOffset) appended)
    {
        if (appended.Error != ErrorCode.None)
        {
            return Refuse(turn, LogErrors.ForClients(appended.Error));
        }

        _endOffset = appended.EndOffset;
        Apply(turn);
        return AnswersOf(turn);
    }

    private void Apply(Turn turn)
    {
        var producerId = turn.Transaction?.ProducerId ?? -1;
        for (var i = 0; i < turn.Records.Count; i++)
        {
            var record = turn.Records[i];
            if (!record.IsApplied)
            {
                _shard.OnRecord(record, producerId);
            }
        }

        if (turn.Marker is { } marker)
        {
            _shard.OnTransactionEnd(marker.ProducerId, marker.IsCommitted);
        }

        turn.CompleteAppend();
    }

    /// <returns>The log's error, or UNKNOWN_SERVER_ERROR for records that no log can take.</returns>
    private ValueTask<(ErrorCode Error, long EndOffset)> AppendAsync(Turn turn)
    {
        if (!IsActive)
        {
            return new((ErrorCode.NotLeaderOrFollower, _endOffset));
        }

        ReadOnlyMemory<byte> batch;
        try
        {
            batch = turn.Marker is { } marker
                ? _writer.Write(marker, turn.WallMs)
                : _writer.Write(turn.Records, turn.WallMs, turn.Transaction);
        }
        catch (ProtocolException e)
        {
            // What a client sent can be read, but not written: a text that was not UTF-8 has grown too long, for
            // example.
            _options.Logger.LogWarning(
                e,
                "{Log}: a client sent data that the coordinator cannot store; "
                + "its request is refused with UNKNOWN_SERVER_ERROR",
                _log);
            return new((ErrorCode.UnknownServerError, _endOffset));
        }

        return _log.AppendAsync(batch, turn.Transaction?.Guard ?? turn.Marker?.Guard);
    }

    private Ready AnswersOf(Turn turn)
    {
        if (turn.Answers.Count == 0)
        {
            return default;
        }

        var answers = new TurnAnswers<TShard>(turn.Answers);
        return _log.TryWaitUntilDurable(answers, _endOffset) ? default : new Ready(answers, ErrorCode.None);
    }

    /// <summary>Whether a limit may be logged now. Every request may reach it again.</summary>
    private bool TryBeginSilence()
    {
        var nowMs = _options.Clock.NowMs;
        var isDue = nowMs >= _silentUntilMs;
        _silentUntilMs = isDue ? nowMs + TimeSpan.MillisecondsPerMinute : _silentUntilMs;
        return isDue;
    }

    private Ready Refuse(Turn turn, ErrorCode error)
    {
        // Most clients get UNKNOWN_SERVER_ERROR for this, and ask again at once.
        if (error == ErrorCode.MessageTooLarge && TryBeginSilence())
        {
            _options.Logger.LogWarning(
                "{Log}: a request is refused, because its {Count} record(s) exceed max.message.bytes or segment.bytes "
                + "of this topic. Raise that limit for groups or transactions of very many topics or members",
                _log,
                turn.Records.Count);
        }

        // What a deadline is to do must happen in the end, even if its records cannot be written now.
        turn.Due?.Repeat(turn.NowMs + RefusedDeadlineDelayMs);
        if (turn.Refusal is { } refusal)
        {
            var next = new Turn(turn.NowMs, turn.View) { WallMs = turn.WallMs, LeaderEpoch = turn.LeaderEpoch };
            refusal(next, LogErrors.ForOthers(error));
            // If it writes, it is most likely refused again; what it changes without a record is changed all the same.
            Complete(next).Go();
        }

        return turn.AreAnswersKept ? AnswersOf(turn) : new Ready(new TurnAnswers<TShard>(turn.Answers), error);
    }

    private void SetTimer()
    {
        if (_shard.Deadlines.NextMs is { } nextMs && (_timerAtMs is not { } timerAtMs || nextMs < timerAtMs))
        {
            _timerAtMs = nextMs;
            var delayMs = Math.Clamp(nextMs - _options.Clock.NowMs, 0, int.MaxValue);
            _timer.Change(TimeSpan.FromMilliseconds(delayMs), Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Answers to give when the lock is left.</summary>
    private readonly record struct Ready(
        TurnAnswers<TShard>? Answers, ErrorCode Error, bool IsBroken = false, Action<ErrorCode>? Refuse = null)
    {
        public void Go()
        {
            if (Error == ErrorCode.None)
            {
                Answers?.OnDurable();
            }
            else
            {
                Answers?.Fail(Error);
                Refuse?.Invoke(Error);
            }
        }
    }

    /// <summary>Goes on after an append, once the thread that ended it holds no lock.</summary>
    private sealed class Resumption(ShardRunner<TShard> runner, Turn turn, Task<(ErrorCode, long)> append)
        : IThreadPoolWorkItem
    {
        public void Await() => append.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(() => FollowUp.Queue(this));

        public void Execute() => runner.Resume(turn, append);
    }
}
