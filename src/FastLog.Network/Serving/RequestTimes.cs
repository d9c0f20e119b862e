using FastLog.Protocol;

namespace FastLog.Network;

/// <summary>
/// The moments in a request's life, as timestamps of the clock, and the time of each <see cref="RequestPhase"/>; all 0,
/// and no clock read, while neither metrics nor a watcher listen. The metrics have coarser phases, which follow each
/// other and add up to the whole.
/// </summary>
internal struct RequestTimes
{
    private TimeProvider? _time;
    private RequestLatency? _latency;
    private long _received;
    private long _waiting;
    private long _completed;
    private RequestPhase _phase;
    private long _phaseStarted;
    private PhaseTimes _spent;

    /// <summary>Whether the request is a follower's fetch.</summary>
    public bool IsOfFollower { get; set; }

    public readonly PhaseTimes Spent => _spent;

    public readonly long Total => _spent.Total;

    /// <summary>The request was received, together with all others of its pass.</summary>
    /// <param name="time">The clock.</param>
    /// <param name="latency">Null while no metrics are read.</param>
    /// <param name="received">When the pass began.</param>
    /// <param name="before">What the request has waited until then.</param>
    public void Begin(TimeProvider time, RequestLatency? latency, long received, in PhaseTimes before)
    {
        (_time, _latency, _spent) = (time, latency, before);
        (_received, _phaseStarted, _phase) = (received, received, RequestPhase.Handling);
    }

    /// <summary>Handling is over and the request waits, or it now waits for something else.</summary>
    public void MarkWaiting(RequestPhase phase)
    {
        if (_time is not null && phase != _phase)
        {
            Enter(phase);
            _waiting = _waiting == 0 ? _phaseStarted : _waiting;
        }
    }

    /// <summary>The request is worked on again.</summary>
    /// <returns>How long its last wait took.</returns>
    public TimeSpan EndWaiting() => _time is null || _phase == RequestPhase.Handling
        ? TimeSpan.Zero
        : _time.GetElapsedTime(0, Enter(RequestPhase.Handling));

    /// <summary>A part of the time that counted for the disk was spent on followers.</summary>
    public void MoveToReplicas(long ms)
    {
        var ticks = Math.Min(TicksOf(ms), _spent[RequestPhase.Disk]);
        _spent.Add(RequestPhase.Disk, -ticks);
        _spent.Add(RequestPhase.Replicas, ticks);
    }

    /// <summary>A client that ignores the throttle time of its answers waits before its requests instead. It does not
    /// wait twice, so the longer of both times counts.</summary>
    public void MarkThrottled(long ms) =>
        _spent.Add(RequestPhase.Quota, Math.Max(0, TicksOf(ms) - _spent[RequestPhase.Quota]));

    /// <summary>The response is written.</summary>
    public void MarkCompleted()
    {
        if (_time is not null)
        {
            Enter(RequestPhase.Idle);
            _completed = _phaseStarted;
        }
    }

    /// <summary>The socket has taken so long for the response and those that left with it.</summary>
    public void MarkSent(long ticks) => _spent.Add(RequestPhase.Socket, ticks);

    /// <summary>The response has left.</summary>
    public readonly void Record(long sent)
    {
        if (_latency is { } latency)
        {
            latency.Record(_received, _waiting, _completed, sent);
            (IsOfFollower ? latency.OfFollowers : latency.OfConsumers)?.Record(_received, _waiting, _completed, sent);
        }
    }

    private readonly long TicksOf(long ms) => ms * ((_time?.TimestampFrequency ?? 0) / 1000);

    /// <returns>The ticks of the phase that ends.</returns>
    private long Enter(RequestPhase phase)
    {
        var now = _time!.GetTimestamp();
        var ticks = now - _phaseStarted;
        _spent.Add(_phase, ticks);
        (_phase, _phaseStarted) = (phase, now);
        return ticks;
    }
}
