using System.Text.Json;

namespace FastLog.TestRunner;

/// <summary>What a job has reported so far. It is fed the lines that the job prints.</summary>
internal sealed class JobResult(Job job)
{
    private readonly Dictionary<string, string> _runningTests = [];
    private readonly Dictionary<string, (string Name, DateTimeOffset StartedAt)> _runningClasses = [];
    private int _testsCount;
    private int? _totalCount;

    public Job Job => job;

    public int PassedCount { get; private set; }

    /// <summary>The tests that only a long run takes. They have neither passed nor been skipped.</summary>
    public int LeftOutCount { get; private set; }

    public List<(string Name, string Message)> Failures { get; } = [];

    public List<(string Name, string Reason)> Skips { get; } = [];

    /// <summary>How long each class took, with its fixtures.</summary>
    public Dictionary<string, double> ClassSeconds { get; } = [];

    /// <summary>Each test with its time and output, and whatever else the job printed.</summary>
    public List<string> Log { get; } = [];

    public double Seconds { get; set; }

    public double CpuSeconds { get; set; }

    /// <returns>Whether the line shows that the tests make progress.</returns>
    public bool Read(string line)
    {
        // A test may have printed something without ending its line.
        var start = line.IndexOf("{\"$type\":", StringComparison.Ordinal);
        try
        {
            if (start >= 0)
            {
                using var message = JsonDocument.Parse(line.AsMemory(start));
                return Read(message.RootElement);
            }
        }
        catch (JsonException)
        {
            // The process died within the line. End notices what is missing.
        }

        Log.Add(line);
        return false;
    }

    /// <summary>Adds a failure if the job crashed, ran nothing, or failed without a test that explains it.</summary>
    public void End(int exitCode)
    {
        var isWhole = !job.HasTests || (_testsCount > 0 && _testsCount == _totalCount);
        if (!isWhole || (exitCode != 0 && Failures.Count == 0))
        {
            Fail($"ended with exit code {exitCode}{(job.HasTests ? $" after {_testsCount} tests" : "")}");
        }
    }

    /// <summary>Adds a failure of the job itself.</summary>
    public void Fail(string why) => Failures.Add((job.Name, string.Join(
        '\n', [why, .. _runningTests.Values.Select(test => $"still running: {test}"), .. Log.TakeLast(60)])));

    private bool Read(JsonElement message)
    {
        string Text(string key) => message.TryGetProperty(key, out var value) ? value.ToString() : "";
        DateTimeOffset Time(string key) => message.GetProperty(key).GetDateTimeOffset();
        string Lines(string key) => string.Join('\n', message.GetProperty(key).EnumerateArray());

        var (type, testId) = (Text("$type"), Text("TestUniqueID"));
        var name = _runningTests.GetValueOrDefault(testId) ?? $"{job.Name}: {type}";
        switch (type)
        {
            case "test-class-starting":
                _runningClasses[Text("TestClassUniqueID")] = (Text("TestClassName"), Time("StartTime"));
                break;
            case "test-class-finished" when _runningClasses.Remove(Text("TestClassUniqueID"), out var started):
                ClassSeconds[started.Name] = (Time("FinishTime") - started.StartedAt).TotalSeconds;
                break;
            case "test-starting":
                _runningTests[testId] = Text("TestDisplayName");
                break;
            case "test-passed":
                PassedCount++;
                break;
            case "test-not-run" when !job.IsLong:
                LeftOutCount++;
                Log.Add($"LEFT OUT {name}");
                break;
            case "test-skipped" or "test-not-run":
                Skips.Add((name, Text("Reason")));
                break;
            case "test-finished":
                _testsCount++;
                _runningTests.Remove(testId);
                Log.Add($"{Text("ExecutionTime")} s {name}\n{Text("Output")}".TrimEnd());
                break;
            case "test-assembly-finished":
                _totalCount = message.GetProperty("TestsTotal").GetInt32();
                break;
            // Besides tests, the cleanup of a fixture and the runner itself can fail.
            case var _ when message.TryGetProperty("ExceptionTypes", out _):
                Failures.Add((name, $"{Lines("Messages")}\n{Lines("StackTraces")}\n{Text("Output")}".TrimEnd()));
                Log.Add($"FAILED {name}: {Failures[^1].Message}");
                break;
            default:
                return false;
        }

        return true;
    }
}
