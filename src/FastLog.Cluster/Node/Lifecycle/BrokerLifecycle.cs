using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Cluster.Node.Lifecycle;

/// <summary>
/// A broker's place in the cluster as rules without clock or network: it registers, catches up with the metadata, is
/// unfenced once it can serve, sends heartbeats, and hands its leaderships over before it stops. One request at a time:
/// <see cref="Next"/> says what to send, and the answer comes back before it is asked again.
/// </summary>
internal sealed class BrokerLifecycle
{
    private readonly LifecycleOptions _options;
    private readonly long _startedMs;
    private long _previousEpoch;
    private long _nextMs;
    private long _answeredMs;
    private long _leaveByMs = long.MaxValue;
    private int _failures;
    private int _waits;
    private int _changes;
    private int _changesSent;
    private bool _hasNews;
    private bool _isReady;
    private bool _isLeaving;

    /// <summary>Starts with a registration.</summary>
    public BrokerLifecycle(LifecycleOptions options, long nowMs)
    {
        _options = options;
        _previousEpoch = options.PreviousEpoch;
        _startedMs = _nextMs = _answeredMs = nowMs;
    }

    /// <summary>The epoch that the last registration gave; -1 before the first one.</summary>
    public long Epoch { get; private set; } = -1;

    /// <summary>Whether the controller knows what the broker says of itself now.</summary>
    public bool IsRegistered { get; private set; }

    /// <summary>Whether the controller has seen that the broker knows the metadata of its own registration.</summary>
    public bool IsCaughtUp { get; private set; }

    /// <summary>Whether clients are sent to the broker.</summary>
    public bool IsServing { get; private set; }

    /// <summary>Whether nothing is left to do: the broker may stop, or cannot start.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>Why the broker cannot be part of the cluster; null while it can.</summary>
    public string? Failure { get; private set; }

    /// <summary>What to do now.</summary>
    public LifecycleStep Next(long nowMs)
    {
        if (_isLeaving && !HasEnded && HasWaitedEnough(nowMs))
        {
            HasEnded = true;
        }

        if (HasEnded)
        {
            return new LifecycleStep.End();
        }

        if (nowMs < _nextMs)
        {
            return new LifecycleStep.Wait(_nextMs);
        }

        if (IsRegistered)
        {
            _hasNews = false;
            return new LifecycleStep.Heartbeat(Epoch, WantsFence: !_isReady && !_isLeaving, _isLeaving);
        }

        _changesSent = _changes;
        return new LifecycleStep.Register(_previousEpoch);
    }

    /// <summary>How long an answer may take; who wants to stop by a time does not wait for longer.</summary>
    public TimeSpan Patience(long nowMs) =>
        TimeSpan.FromMilliseconds(Math.Clamp(_leaveByMs - nowMs, 1, _options.HeartbeatIntervalMs));

    /// <summary>The broker can serve clients: it wants to be unfenced.</summary>
    public void BeReady(long nowMs)
    {
        if (_isReady)
        {
            return;
        }

        _isReady = true;
        _waits = 0;
        HurryUp(nowMs);
    }

    /// <summary>Something has changed that the controller should know soon.</summary>
    public void HurryUp(long nowMs) => (_nextMs, _hasNews) = (Math.Min(_nextMs, nowMs), true);

    /// <summary>What the broker says of itself has changed: it registers anew, in the same epoch as long as the
    /// controller knows this run of it.</summary>
    public void RegisterAnew(long nowMs)
    {
        _changes++;
        IsRegistered = false;
        HurryUp(nowMs);
    }

    /// <summary>The broker wants to stop. Called again it may only want it sooner.</summary>
    /// <param name="nowMs">The time.</param>
    /// <param name="timeoutMs">How long its leaderships may take to move.</param>
    public void Leave(long nowMs, int timeoutMs)
    {
        _leaveByMs = Math.Min(_leaveByMs, nowMs + timeoutMs);
        if (_isLeaving)
        {
            return;
        }

        _isLeaving = true;
        _waits = 0;
        // Who is not in the cluster has nothing to hand over.
        HasEnded |= !IsRegistered;
        HurryUp(nowMs);
    }

    /// <summary>The controller answered a registration.</summary>
    public void OnRegistered(ErrorCode error, long epoch, long nowMs)
    {
        _answeredMs = nowMs;
        if (error == ErrorCode.None)
        {
            Invariant.Check(epoch >= Epoch, "a broker's epoch never goes back");
            (Epoch, _previousEpoch) = (epoch, epoch);
            IsRegistered = _changes == _changesSent;
            _failures = 0;
            _nextMs = nowMs;
            return;
        }

        // An earlier run of this broker counts as alive until its session ends; all else does not pass by itself.
        var isForGood = _options.IsAlone || error is ErrorCode.InconsistentClusterId or ErrorCode.UnsupportedVersion
            or ErrorCode.InvalidRegistration or ErrorCode.ClusterAuthorizationFailed;
        if (isForGood && Epoch < 0)
        {
            Fail($"the controller refuses to register this broker: {error.Message()} ({error.Name()})");
        }

        BackOff(nowMs);
        GiveUpIfLate(error.Message(), nowMs);
    }

    /// <summary>The controller answered a heartbeat.</summary>
    public void OnHeartbeat(BrokerHeartbeatResponse response, long nowMs)
    {
        _answeredMs = nowMs;
        if (response.ErrorCode is ErrorCode.StaleBrokerEpoch or ErrorCode.BrokerIdNotRegistered)
        {
            // Another run of the broker took over, or it was unregistered: what it led is led by others.
            IsRegistered = false;
            IsServing = false;
            HasEnded |= _isLeaving;
            BackOff(nowMs);
            return;
        }

        if (response.ErrorCode != ErrorCode.None)
        {
            BackOff(nowMs);
            return;
        }

        _failures = 0;
        IsCaughtUp |= response.IsCaughtUp;
        IsServing = !response.IsFenced;
        HasEnded |= _isLeaving && response.ShouldShutDown;
        _waits = _isLeaving || !IsCaughtUp || (_isReady && !IsServing) ? _waits + 1 : 0;
        // News that came while the heartbeat was under way is not in it.
        _nextMs = _hasNews ? nowMs
            : nowMs + (_waits > 0 ? Doubled(_options.ShortIntervalMs, _waits - 1) : _options.HeartbeatIntervalMs);
    }

    /// <summary>Nobody answered.</summary>
    public void OnUnanswered(long nowMs)
    {
        BackOff(nowMs);
        GiveUpIfLate("no controller answers", nowMs);
    }

    private void BackOff(long nowMs)
    {
        _nextMs = nowMs + Doubled(_options.RetryBackoffMs, _failures++);
    }

    private long Doubled(int pauseMs, int times) =>
        Math.Min((long)pauseMs << Math.Min(times, 16), _options.HeartbeatIntervalMs);

    private void GiveUpIfLate(string reason, long nowMs)
    {
        // Once it was part of the cluster a broker tries for ever.
        if (Epoch < 0 && nowMs - _startedMs >= _options.RegistrationTimeoutMs)
        {
            Fail($"this broker could not be registered within {_options.RegistrationTimeoutMs} ms "
                + $"(initial.broker.registration.timeout.ms): {reason}");
        }
    }

    private void Fail(string reason)
    {
        Failure ??= reason;
        HasEnded = true;
    }

    // A broker that no controller has answered for a session's time is fenced by then.
    private bool HasWaitedEnough(long nowMs) =>
        nowMs >= _leaveByMs || nowMs - _answeredMs >= _options.SessionTimeoutMs;
}
