namespace FastLog.Network;

/// <summary>
/// Keeps a connection from being read for a while: its client has done more than it may. What was taken already is
/// answered meanwhile. Made when a connection is muted for the first time.
/// </summary>
internal sealed class ConnectionMute : IDisposable
{
    private readonly Lock _gate = new();
    private readonly RequestAdmission _admission;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private long _began;
    private TimeSpan _duration;
    private volatile bool _isOn;

    public ConnectionMute(RequestAdmission admission, TimeProvider time)
    {
        _admission = admission;
        _time = time;
        _timer = time.CreateTimer(_ => OnTime(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Whether the connection is muted. It takes no lock, so the admission may ask inside of its own.
    /// </summary>
    public bool IsOn => _isOn;

    /// <summary>Mutes the connection from now on; a longer time that runs already stays.</summary>
    public void Extend(TimeSpan duration)
    {
        lock (_gate)
        {
            if (duration <= Left())
            {
                return;
            }

            if (_duration == TimeSpan.Zero)
            {
                _isOn = true;
                _admission.Mute();
            }

            (_began, _duration) = (_time.GetTimestamp(), duration);
            _timer.Change(duration, Timeout.InfiniteTimeSpan);
        }
    }

    public void Dispose() => _timer.Dispose();

    private TimeSpan Left() => _duration == TimeSpan.Zero ? TimeSpan.Zero : _duration - _time.GetElapsedTime(_began);

    private void OnTime()
    {
        lock (_gate)
        {
            // A timer may ring a little early, or for a time that was made longer since.
            if (Left() is var left && left > TimeSpan.Zero)
            {
                // Rounded up, since a timer set for less than a millisecond rings at once.
                var leftMs = Math.Ceiling(left.TotalMilliseconds);
                _timer.Change(TimeSpan.FromMilliseconds(leftMs), Timeout.InfiniteTimeSpan);
                return;
            }

            if (_duration > TimeSpan.Zero)
            {
                _duration = TimeSpan.Zero;
                _admission.Unmute();
                _isOn = false;
            }
        }
    }
}
