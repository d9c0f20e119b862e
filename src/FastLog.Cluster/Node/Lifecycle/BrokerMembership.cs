using FastLog.Metadata.Control;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using Microsoft.Extensions.Logging;

namespace FastLog.Cluster.Node.Lifecycle;

/// <summary>
/// Carries out what <see cref="BrokerLifecycle"/> says: one request to the active controller at a time, from the start
/// of the broker to its end. Thread-safe.
/// </summary>
internal sealed class BrokerMembership : IAsyncDisposable
{
    private readonly BrokerLifecycle _rules;
    private readonly IControllerChannel _channel;
    private readonly Func<BrokerRegistrationRequest> _describe;
    private readonly Func<BrokerHeartbeatRequest> _look;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Lock _lock = new();
    private readonly List<(Func<BrokerLifecycle, bool> IsReached, TaskCompletionSource Reached)> _waiters = [];
    private readonly BackgroundWork _background;
    private TaskCompletionSource _changed;
    private ErrorCode _toldRefusal;
    private Task _loop = Task.CompletedTask;

    /// <summary>Does nothing yet.</summary>
    /// <param name="options">Times.</param>
    /// <param name="channel">The way to the active controller.</param>
    /// <param name="describe">What the broker says of itself when it registers.</param>
    /// <param name="look">How far the broker has read the metadata, and which directories have failed.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logger">Where the broker's place in the cluster is told.</param>
    /// <param name="background">Where requests are made; null for the threads of the pool.</param>
    public BrokerMembership(
        LifecycleOptions options,
        IControllerChannel channel,
        Func<BrokerRegistrationRequest> describe,
        Func<BrokerHeartbeatRequest> look,
        TimeProvider time,
        ILogger<BrokerMembership> logger,
        BackgroundWork? background = null)
    {
        _background = background ?? BackgroundWork.OnPool;
        _changed = _background.NewSignal();
        _channel = channel;
        _describe = describe;
        _look = look;
        _time = time;
        _logger = logger;
        _rules = new BrokerLifecycle(options, NowMs);
    }

    /// <summary>The broker's epoch; -1 before it is registered.</summary>
    public long Epoch => Read(rules => rules.Epoch);

    private long NowMs => (long)_time.GetElapsedTime(0).TotalMilliseconds;

    /// <summary>Registers, and sends heartbeats from then on.</summary>
    public void Start() => _loop = _background.Run(RunAsync);

    /// <summary>Changes what the broker wants, and has it told to the controller at once.</summary>
    public void Want(Action<BrokerLifecycle, long> change)
    {
        lock (_lock)
        {
            change(_rules, NowMs);
            _background.Give(_changed);
        }
    }

    /// <summary>Waits until the broker is where it wants to be.</summary>
    /// <exception cref="IOException">It will never be there.</exception>
    public async Task WaitForAsync(Func<BrokerLifecycle, bool> isReached, CancellationToken cancellation = default)
    {
        var reached = _background.NewSignal();
        lock (_lock)
        {
            _waiters.Add((isReached, reached));
            TellWaiters();
        }

        await reached.Task.WaitAsync(cancellation).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _loop.ConfigureAwait(false);
        _stopping.Dispose();
    }

    private T Read<T>(Func<BrokerLifecycle, T> read)
    {
        lock (_lock)
        {
            return read(_rules);
        }
    }

    private async Task RunAsync()
    {
        try
        {
            while (true)
            {
                var (step, changed) = NextStep();
                var doing = step switch
                {
                    LifecycleStep.Register register => RegisterAsync(register),
                    LifecycleStep.Heartbeat heartbeat => BeatAsync(heartbeat),
                    LifecycleStep.Wait wait => SleepAsync(wait.UntilMs - NowMs, changed),
                    LifecycleStep.End => null,
                };
                if (doing is null)
                {
                    return;
                }

                await doing.ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // The node stops.
        }
        finally
        {
            End();
        }
    }

    private (LifecycleStep Step, TaskCompletionSource Changed) NextStep()
    {
        lock (_lock)
        {
            if (_changed.Task.IsCompleted)
            {
                _changed = _background.NewSignal();
            }

            var step = _rules.Next(NowMs);
            TellWaiters();
            return (step, _changed);
        }
    }

    private async Task RegisterAsync(LifecycleStep.Register step)
    {
        var request = _describe();
        request.PreviousBrokerEpoch = step.PreviousEpoch;
        var response = await AskAsync(request).ConfigureAwait(false);
        if (response is null)
        {
            return;
        }

        Settle(rules => rules.OnRegistered(response.ErrorCode, response.BrokerEpoch, NowMs));
        if (response.ErrorCode == ErrorCode.None)
        {
            _logger.LogInformation("Registered as broker {Id}, epoch {Epoch}", request.BrokerId, response.BrokerEpoch);
        }
        else if (response.ErrorCode != _toldRefusal)
        {
            // Once, and not each time: a session takes seconds to end.
            _logger.LogWarning(
                "The controller has not accepted this broker's registration yet: {Reason}",
                WhyRefused(response.ErrorCode));
        }

        _toldRefusal = response.ErrorCode;
    }

    private static string WhyRefused(ErrorCode error) => error == ErrorCode.DuplicateBrokerRegistration
        ? "the session of this broker's previous process has not expired yet, or another broker has the same node.id"
        : error.Message();

    private async Task BeatAsync(LifecycleStep.Heartbeat step)
    {
        var request = _look();
        request.BrokerEpoch = step.Epoch;
        request.WantFence = step.WantsFence;
        request.WantShutDown = step.WantsShutDown;
        if (await AskAsync(request).ConfigureAwait(false) is not { } response)
        {
            return;
        }

        var wasServing = Read(rules => rules.IsServing);
        Settle(rules => rules.OnHeartbeat(response, NowMs));
        if (wasServing && !step.WantsShutDown && Read(rules => !rules.IsServing))
        {
            _logger.LogWarning("The controller has fenced this broker: {Reason}", response.ErrorCode == ErrorCode.None
                ? "its heartbeats came too late"
                : response.ErrorCode.Message());
        }
    }

    private async Task<TResponse?> AskAsync<TResponse>(IRequest<TResponse> request)
        where TResponse : class, IResponse, new()
    {
        try
        {
            return await _channel
                .SendAsync(request, Read(rules => rules.Patience(NowMs)), _stopping.Token)
                .ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            Settle(rules => rules.OnUnanswered(NowMs));
            return null;
        }
    }

    private void Settle(Action<BrokerLifecycle> change)
    {
        lock (_lock)
        {
            change(_rules);
            TellWaiters();
        }
    }

    private async Task SleepAsync(long delayMs, TaskCompletionSource changed)
    {
        var alarm = _time.CreateTimer(
            static changed => ((TaskCompletionSource)changed!).TrySetResult(),
            changed,
            TimeSpan.FromMilliseconds(Math.Max(1, delayMs)),
            Timeout.InfiniteTimeSpan);
        await using (alarm.ConfigureAwait(false))
        {
            await changed.Task.WaitAsync(_stopping.Token).ConfigureAwait(false);
        }
    }

    private void End()
    {
        lock (_lock)
        {
            TellWaiters();
            foreach (var (_, reached) in _waiters)
            {
                reached.TrySetException(new IOException(_rules.Failure ?? "this broker is shutting down"));
            }

            _waiters.Clear();
        }
    }

    private void TellWaiters()
    {
        for (var i = _waiters.Count - 1; i >= 0; i--)
        {
            if (_rules.Failure is null && _waiters[i].IsReached(_rules))
            {
                _background.Give(_waiters[i].Reached);
                _waiters.RemoveAt(i);
            }
        }
    }
}
