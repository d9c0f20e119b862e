using FastLog.Platform;

namespace FastLog.Broker.Delayed;

/// <summary>
/// The threads on which fetches of old records wait for the disk. A thread that watches sockets would keep all its
/// connections waiting along, and one of the pool the fetches that new records wake. Threads start when they are
/// needed, and end when they are idle.
/// </summary>
internal static class DiskReaders
{
    private const int IdleMsMax = 10_000;

    // Enough to keep a disk's queue filled, and every core busy with checksums.
    private static readonly int ThreadsMax = Math.Max(8, Environment.ProcessorCount);

    private static readonly object Gate = new();
    private static readonly Queue<Action> Waiting = new();
    private static int _threadsCount;
    private static int _idleCount;

    /// <summary>Has a read done, after those that were queued before. It must not throw.</summary>
    public static void Queue(Action read)
    {
        if (!NodeEnvironment.Current.HasThreads)
        {
            NodeEnvironment.Current.Queue(static read => read(), read);
            return;
        }

        lock (Gate)
        {
            if (Waiting.Count >= _idleCount && _threadsCount < ThreadsMax)
            {
                NodeEnvironment.Current.StartThread("fastlog-reads", Run);
                _threadsCount++;
            }

            Waiting.Enqueue(read);
            Monitor.Pulse(Gate);
        }
    }

    private static void Run()
    {
        while (TryRunNext())
        {
        }
    }

    // A method of its own, so that an idle thread keeps nothing of a stopped broker alive.
    private static bool TryRunNext()
    {
        Action? read;
        lock (Gate)
        {
            while (!Waiting.TryDequeue(out read))
            {
                _idleCount++;
                var isWoken = Monitor.Wait(Gate, IdleMsMax);
                _idleCount--;
                if (!isWoken && Waiting.Count == 0)
                {
                    _threadsCount--;
                    return false;
                }
            }
        }

        read();
        return true;
    }
}
