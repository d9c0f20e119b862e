using System.Runtime.CompilerServices;
using FastLog.Platform;
using FastLog.Storage;

namespace FastLog.Broker.Delayed;

/// <summary>
/// The threads on which fetches of old records wait for the disk. A thread that watches sockets would keep all its
/// connections waiting along, and one of the pool the fetches that new records wake. Threads start when they are
/// needed, and end when they are idle. Reads yield to the commits of their directory (<see cref="ReadPace"/>).
/// </summary>
internal static class DiskReaders
{
    private const int IdleMsMax = 10_000;

    // Enough to keep a disk's queue filled, and every core busy with checksums.
    private static readonly int ThreadsMax = Math.Max(8, Environment.ProcessorCount);

    private static readonly object Gate = new();
    private static readonly Queue<(Action Read, LogDirectory? Directory)> Waiting = new();
    private static readonly ConditionalWeakTable<LogDirectory, ReadPace> Paces = [];
    private static int _threadsCount;
    private static int _idleCount;

    /// <summary>Has a read done, after those that were queued before. It must not throw.</summary>
    /// <param name="read">The read.</param>
    /// <param name="directory">Where it reads first, if that is known.</param>
    public static void Queue(Action read, LogDirectory? directory = null)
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

            Waiting.Enqueue((read, directory));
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
        (Action Read, LogDirectory? Directory) next;
        lock (Gate)
        {
            while (!Waiting.TryDequeue(out next))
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

        if (next.Directory is { } directory)
        {
            ReadAtPace(next.Read, directory);
        }
        else
        {
            next.Read();
        }

        return true;
    }

    private static void ReadAtPace(Action read, LogDirectory directory)
    {
        var pace = Paces.GetOrCreateValue(directory);
        TimeSpan pause;
        lock (pace)
        {
            pause = pace.TakeTurn(Now(), directory.CommitMs);
        }

        if (pause > TimeSpan.Zero)
        {
            NodeEnvironment.Current.Sleep(pause, CancellationToken.None);
        }

        var beganAt = Now();
        read();
        lock (pace)
        {
            pace.OnRead(beganAt, Now(), directory.CommitMs);
        }

        static TimeSpan Now() => NodeEnvironment.Current.Time.GetElapsedTime(0);
    }
}
