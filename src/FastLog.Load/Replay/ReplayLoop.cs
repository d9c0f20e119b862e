using FastLog.Load.Loads;
using FastLog.Load.Measuring;

namespace FastLog.Load.Replay;

/// <summary>Keeps the requests of all connections in flight, on the calling thread.</summary>
/// <param name="connections">Those of the load, and of the readers at the tail.</param>
/// <param name="tally">What the load has moved.</param>
/// <param name="tail">What those readers have read.</param>
/// <param name="groupsCount">How often they read each record.</param>
internal sealed class ReplayLoop(
    IEnumerable<ReplayConnection> connections, ReplayTally tally, ReplayTally tail, int groupsCount) : IDisposable
{
    private const int StopCheckMs = 100;
    private const int SilenceSecondsMax = 60;

    private readonly SocketPoller _poller = new();
    private readonly ReplayConnection[] _connections = [.. connections];

    private long UnreadCount => (groupsCount * tally.RecordsCount) - tail.RecordsCount;

    /// <exception cref="LoadFailedException">A leader cannot be reached.</exception>
    public void Connect()
    {
        for (var number = 0; number < _connections.Length; number++)
        {
            _connections[number].Connect();
            _poller.Add(_connections[number].Socket, number);
        }
    }

    /// <summary>Sends until the quota is used and waits for all responses, unless it is told to stop.</summary>
    /// <exception cref="LoadFailedException">A request failed.</exception>
    public void Run(LoadQuota quota, CancellationToken stopping)
    {
        tally.Quota = quota;
        for (var number = 0; number < _connections.Length; number++)
        {
            Send(number);
        }

        var beganAtNs = MonotonicClock.NowNs;
        while ((tally.InFlightCount > 0 || UnreadCount > 0) && !stopping.IsCancellationRequested)
        {
            var readyCount = _poller.Wait(StopCheckMs);
            for (var index = 0; index < readyCount; index++)
            {
                var (number, isReadable) = _poller.Ready(index);
                if (isReadable)
                {
                    _connections[number].Receive();
                }

                Send(number);
            }

            var movedAtNs = Math.Max(beganAtNs, Math.Max(tally.LastAtNs, tail.LastAtNs));
            if (MonotonicClock.NowNs - movedAtNs > SilenceSecondsMax * 1e9)
            {
                throw new LoadFailedException(tally.InFlightCount > 0
                    ? $"{tally.InFlightCount} requests got no response within {SilenceSecondsMax} seconds"
                    : $"{UnreadCount} records did not reach their readers within {SilenceSecondsMax} seconds");
            }
        }
    }

    public void Dispose()
    {
        Array.ForEach(_connections, connection => connection.Dispose());
        _poller.Dispose();
    }

    private void Send(int number)
    {
        var connection = _connections[number];
        var wasBlocked = connection.IsBlocked;
        connection.Send();
        if (connection.IsBlocked != wasBlocked)
        {
            _poller.WatchSending(connection.Socket, number, connection.IsBlocked);
        }
    }
}
