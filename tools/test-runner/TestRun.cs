using System.Diagnostics;

namespace FastLog.TestRunner;

/// <summary>Works off the queue, and prints its progress and each failure as they come.</summary>
internal sealed class TestRun(JobQueue queue, string resultsFolder) : IDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(30);

    private readonly List<JobProcess> _running = [];
    private readonly List<JobResult> _results = [];
    private readonly Stopwatch _sinceStart = Stopwatch.StartNew();
    private readonly Stopwatch _sinceLine = Stopwatch.StartNew();

    public List<JobResult> Run(CancellationToken interrupted)
    {
        while (queue.Count + _running.Count > 0)
        {
            interrupted.ThrowIfCancellationRequested();
            while (queue.Take(_running.Select(process => process.Result.Job)) is { } job)
            {
                _running.Add(new JobProcess(job));
                _results.Add(_running[^1].Result);
            }

            Thread.Sleep(PollInterval);
            _running.RemoveAll(HasEnded);
            if (_sinceLine.Elapsed > ProgressInterval)
            {
                var running = _running.Select(process => $"{process.Result.Job.Name} {process.Result.PassedCount}");
                Say($"passed so far: {string.Join(", ", running)}; {queue.Count} jobs are queued");
            }
        }

        return _results;
    }

    public void Dispose() => _running.ForEach(Close);

    private bool HasEnded(JobProcess process)
    {
        var result = process.Result;
        var toldCount = result.Failures.Count;

        // While the other jobs leave no processor time, a sound job in the background makes little progress.
        var hasEnded = process.Poll(silenceMax: TimeSpan.FromMinutes(result.Job.IsInBackground ? 45 : 20));
        foreach (var (name, message) in result.Failures.Skip(toldCount))
        {
            Say($"FAILED {name}: {message}\n");
        }

        if (hasEnded)
        {
            Close(process);
            var counts = Report.Counts(result.PassedCount, result.Failures.Count, result.Skips.Count);
            var took = $"{result.Job.Name} took {result.Seconds:0} s and {result.CpuSeconds:0} CPU s";
            Say(result.Job.HasTests ? $"{took}: {counts}" : $"{took}. {result.Log.FindLast(line => line != "")}");
        }

        return hasEnded;
    }

    private void Close(JobProcess process)
    {
        process.Dispose();
        File.WriteAllLines(Path.Combine(resultsFolder, $"{process.Result.Job.Name}.log"), process.Result.Log);
    }

    private void Say(string line)
    {
        Console.WriteLine($"{_sinceStart.Elapsed.TotalSeconds,5:0} s  {line}");
        _sinceLine.Restart();
    }
}
