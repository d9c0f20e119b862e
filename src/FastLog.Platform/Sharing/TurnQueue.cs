namespace FastLog.Platform.Sharing;

/// <summary>
/// The pieces of one background class that are at the device, and those that wait for their turn, oldest first. A state
/// machine, whose times are seconds on any one clock.
/// </summary>
/// <typeparam name="T">Who is woken when a turn comes.</typeparam>
internal sealed class TurnQueue<T>
    where T : class
{
    private readonly Queue<(T Waiter, int SizeInBytes)> _waiting = [];
    private long _inFlightBytes;
    private int _inFlightCount;
    private double _busySeconds;
    private double _movedAt;

    public bool IsAnyWaiting => _waiting.Count > 0;

    /// <summary>For how long the class has had a piece that waits or is in flight, ever.</summary>
    public double BusySeconds(double now) => _busySeconds + StillSeconds(now);

    /// <summary>For how long the class has had such pieces without one of them ending.</summary>
    public double StillSeconds(double now) => _inFlightCount > 0 || IsAnyWaiting ? now - _movedAt : 0;

    public void Add(T waiter, int sizeInBytes, double now)
    {
        _movedAt = now - StillSeconds(now);
        _waiting.Enqueue((waiter, sizeInBytes));
    }

    /// <summary>Begins the oldest piece if it fits beside those in flight, or there are none; null otherwise.</summary>
    public (T Waiter, int SizeInBytes)? BeginNext(int bytesMax)
    {
        if (!_waiting.TryPeek(out var next) || (_inFlightCount > 0 && _inFlightBytes + next.SizeInBytes > bytesMax))
        {
            return null;
        }

        (_inFlightBytes, _inFlightCount) = (_inFlightBytes + next.SizeInBytes, _inFlightCount + 1);
        return _waiting.Dequeue();
    }

    public void End(int sizeInBytes, double now)
    {
        (_busySeconds, _movedAt) = (BusySeconds(now), now);
        (_inFlightBytes, _inFlightCount) = (_inFlightBytes - sizeInBytes, _inFlightCount - 1);
    }
}
