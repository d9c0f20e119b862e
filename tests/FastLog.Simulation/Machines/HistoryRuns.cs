using System.Collections.Concurrent;

namespace FastLog.Simulation.Machines;

/// <summary>Runs many histories, several at a time, each on one thread.</summary>
internal static class HistoryRuns
{
    [ThreadStatic]
    private static Action? _atEnd;

    /// <summary>Has something done when this thread's history ends, in whatever way.</summary>
    public static void AtEnd(Action action) => _atEnd += action;

    /// <summary>Runs the histories of consecutive seeds.</summary>
    /// <param name="firstSeed">The first of them.</param>
    /// <param name="count">How many.</param>
    /// <param name="findFailure">Runs the history of a seed and tells what failed in it; null when nothing did.</param>
    /// <param name="timeUp">No further history begins after it.</param>
    /// <returns>What failed, by seed.</returns>
    public static SortedDictionary<int, string> Run(
        int firstSeed,
        int count,
        Func<int, string?> findFailure,
        CancellationToken timeUp = default)
    {
        var failures = new ConcurrentDictionary<int, string>();
        var begun = -1;
        void RunSome()
        {
            while (!timeUp.IsCancellationRequested && Interlocked.Increment(ref begun) is var next && next < count)
            {
                if (findFailure(firstSeed + next) is { } failure)
                {
                    failures[firstSeed + next] = failure;
                }
            }
        }

        // Threads of their own: closing a log directory waits for the pool.
        var threads = Enumerable.Range(0, Environment.ProcessorCount).Select(_ => new Thread(RunSome)).ToList();
        threads.ForEach(thread => thread.Start());
        threads.ForEach(thread => thread.Join());
        return new SortedDictionary<int, string>(failures);
    }

    /// <summary>Runs one history and tells what failed in it; null when nothing did.</summary>
    public static string? FindFailure(Action history)
    {
        // Who waits in a history goes on where he is woken, and not where a test runner wants him.
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            history();
            return null;
        }
        catch (SimulationFailure failure)
        {
            return failure.Message;
        }
        catch (Exception failure)
        {
            // A rule that production code found broken counts as much as one of the checks here.
            return failure.ToString();
        }
        finally
        {
            Interlocked.Exchange(ref _atEnd, null)?.Invoke();
            SynchronizationContext.SetSynchronizationContext(context);
        }
    }
}
