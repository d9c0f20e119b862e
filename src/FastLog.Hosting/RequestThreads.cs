using FastLog.Broker.Producers;
using FastLog.Configs;
using FastLog.Network;

namespace FastLog.Hosting;

/// <summary>Chooses the threads on which the process of a node handles its requests.</summary>
internal static class RequestThreads
{
    // Besides appends, a hanging disk keeps the threads of checkpoints, retention, followers and coordinators.
    private const int OtherWaitersCount = 8;

    /// <summary>
    /// With one disk, requests run on the threads that watch the sockets, which is cheapest. With several they run on
    /// the pool: a write to a hanging disk would stop all connections of a watching thread. To be called before the
    /// first socket of the process is made.
    /// </summary>
    public static void Choose(BrokerConfig config)
    {
        if (!AppendTurns.AreNeeded(config))
        {
            SocketCompletions.RunInline();
            return;
        }

        // The pool replaces a blocked thread only after seconds when the processors are busy.
        ThreadPool.GetMinThreads(out var workersCount, out var portsCount);
        ThreadPool.SetMinThreads(workersCount + AppendTurns.ThreadsMax + OtherWaitersCount, portsCount);
    }
}
