using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;

namespace FastLog.TestRunner;

/// <summary>A running job. Disposing of it kills the job and all that it has started.</summary>
internal sealed class JobProcess : IDisposable
{
    private const string EndMark = "job-ended";

    // Bash tells the processor time of the job and its children. Its line also marks the end of the output, which a
    // process that a test left behind may keep open.
    private const string Script =
        $"exec 2>&1 </dev/null; LC_NUMERIC=C; TIMEFORMAT=$'\\n{EndMark} %0U %0S'; time nice -n \"$0\" \"$@\"";

    private readonly ConcurrentQueue<string?> _lines = [];
    private readonly Stopwatch _sinceStart = Stopwatch.StartNew();
    private readonly Stopwatch _sinceProgress = Stopwatch.StartNew();
    private readonly Process _process;

    public JobProcess(Job job)
    {
        Result = new JobResult(job);
        var niceness = job.IsInBackground ? "15" : "0";
        _process = Process.Start(new ProcessStartInfo("bash", ["-c", Script, niceness, .. job.Command])
        {
            RedirectStandardOutput = true,
            Environment = { ["FASTLOG_TEST_DURATIONS"] = Path.GetFullPath(Durations.Path) },
        })!;
        _process.OutputDataReceived += (_, line) => _lines.Enqueue(line.Data);
        _process.BeginOutputReadLine();
    }

    public JobResult Result { get; }

    /// <summary>Takes in what the job has printed.</summary>
    /// <param name="silenceMax">The job hangs when no test has begun or ended for so long.</param>
    /// <returns>Whether the result is final.</returns>
    public bool Poll(TimeSpan silenceMax)
    {
        Result.Seconds = _sinceStart.Elapsed.TotalSeconds;
        while (_lines.TryDequeue(out var line))
        {
            if (line is null || line.StartsWith(EndMark, StringComparison.Ordinal))
            {
                var times = line?.Split(' ')[1..] ?? [];
                Result.CpuSeconds = times.Sum(seconds => int.Parse(seconds, CultureInfo.InvariantCulture));
                Result.End(_process.WaitForExit(silenceMax) ? _process.ExitCode : -1);
                return true;
            }

            if (Result.Read(line))
            {
                _sinceProgress.Restart();
            }
        }

        if (_sinceProgress.Elapsed < silenceMax)
        {
            return false;
        }

        Result.Fail($"made no progress for {silenceMax.TotalMinutes} minutes");
        return true;
    }

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: true);
        }

        _process.Dispose();
    }
}
