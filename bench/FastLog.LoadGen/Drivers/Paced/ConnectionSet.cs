using FastLog.Load.Replay;

namespace FastLog.LoadGen.Drivers.Paced;

/// <summary>Connections that one thread works for.</summary>
internal sealed class ConnectionSet(ReplayConnection[] connections) : IDisposable
{
    private const long StopCheckNs = 100_000_000;

    private readonly Readiness[] _watched = new Readiness[connections.Length];

    /// <summary>Connects them, runs the work on a thread of its own, and closes them.</summary>
    public static Task RunAsync(IEnumerable<ReplayConnection> connections, Action<ConnectionSet> work) =>
        Task.Factory.StartNew(
            () =>
            {
                using var set = new ConnectionSet([.. connections]);
                set.Connect();
                work(set);
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);

    /// <summary>Sends what may be sent.</summary>
    public void Send() => Array.ForEach(connections, connection => connection.Send());

    /// <summary>Waits for responses or room to send, and takes what has arrived.</summary>
    public void Receive(long timeoutNs = StopCheckNs)
    {
        for (var i = 0; i < connections.Length; i++)
        {
            _watched[i] = new(connections[i].Socket.SafeHandle, connections[i].IsBlocked);
        }

        Readiness.Wait(_watched, Math.Min(timeoutNs, StopCheckNs));
        for (var i = 0; i < connections.Length; i++)
        {
            if (_watched[i].IsReadable)
            {
                connections[i].Receive();
            }
        }
    }

    public void Dispose() => Array.ForEach(connections, connection => connection.Dispose());

    private void Connect() => Array.ForEach(connections, connection => connection.Connect());
}
