using System.Diagnostics;
using System.Security.Cryptography;

namespace FastLog.Fuzz;

/// <summary>Mutates inputs, keeps those that reach new code, and saves those that fail.</summary>
internal sealed class Campaign(string folder)
{
    private static readonly TimeSpan ReportPause = TimeSpan.FromMinutes(1);

    // Processor time, because a busy machine may leave the process waiting for longer.
    private static readonly TimeSpan HangTime = TimeSpan.FromSeconds(30);

    private readonly Coverage _coverage = new();
    private readonly Mutator _mutator = new(new Random());
    private readonly Lane[] _lanes = [.. Targets.Names.Select(name => new Lane(name))];
    private readonly HashSet<string> _findings = [];
    private readonly string _corpusFolder = Directory.CreateDirectory(Path.Combine(folder, "corpus")).FullName;
    private readonly string _findingsFolder = Directory.CreateDirectory(Path.Combine(folder, "findings")).FullName;
    private readonly FileStream _runningFile = File.Create(Path.Combine(folder, "running"));
    private volatile byte[] _running = [];

    private static TimeSpan ProcessorTime => Environment.CpuUsage.TotalTime;

    /// <returns>How many kinds of failure there were.</returns>
    public int Run(IEnumerable<byte[]> seeds, TimeSpan length)
    {
        new Thread(WatchForHang) { IsBackground = true }.Start();
        var clock = Stopwatch.StartNew();
        foreach (var input in seeds.Concat(Directory.GetFiles(_corpusFolder).Select(File.ReadAllBytes)))
        {
            Try(input);
        }

        for (var reportAt = TimeSpan.Zero; clock.Elapsed < length;)
        {
            // The targets share the processor time evenly, however fast each is.
            Try(_mutator.Mutate(_lanes.MinBy(lane => lane.Time)!.Corpus));
            if (clock.Elapsed >= reportAt)
            {
                Report(clock.Elapsed);
                reportAt = clock.Elapsed + ReportPause;
            }
        }

        Report(clock.Elapsed);
        return _findings.Count;
    }

    private static string NameOf(byte[] input) => Convert.ToHexStringLower(SHA256.HashData(input))[..16];

    private void Try(byte[] input)
    {
        var lane = _lanes[input[0]];
        _running = input;
        RandomAccess.Write(_runningFile.SafeFileHandle, input, 0);
        RandomAccess.SetLength(_runningFile.SafeFileHandle, input.Length);
        var start = ProcessorTime;
        var failure = Targets.Run(input);
        lane.Time += ProcessorTime - start;
        lane.ExecutionsCount++;
        var isNew = _coverage.TakeNews();
        if (failure is not null)
        {
            Save(input, failure);
        }
        else if (isNew)
        {
            lane.Corpus.Add(input);
            File.WriteAllBytes(Path.Combine(_corpusFolder, NameOf(input)), input);
        }
    }

    private void Save(byte[] input, Exception failure)
    {
        var frames = (failure.StackTrace ?? "").Split('\n').Where(line => line.Contains("FastLog.")).Take(3);
        if (_findings.Add($"{input[0]} {failure.GetType()} {string.Concat(frames)}"))
        {
            var path = Path.Combine(_findingsFolder, NameOf(input));
            File.WriteAllBytes(path, input);
            File.WriteAllText(path + ".txt", failure.ToString());
            Console.WriteLine($"{path} ({Targets.Names[input[0]]}): {failure.GetType().Name}: {failure.Message}");
        }
    }

    private void WatchForHang()
    {
        for (var (input, since) = (_running, ProcessorTime); ProcessorTime - since < HangTime; Thread.Sleep(1_000))
        {
            (input, since) = input == _running ? (input, since) : (_running, ProcessorTime);
        }

        Save(_running, new TimeoutException("The input does not end."));
        Environment.Exit(1);
    }

    private void Report(TimeSpan elapsed) => Console.WriteLine(
        $"{elapsed.TotalSeconds:F0} s, {ProcessorTime.TotalSeconds:F0} s of processor time, "
        + $"{_coverage.BranchesCount} branches, {_findings.Count} findings; executions (inputs kept): "
        + string.Join(", ", _lanes.Select(lane => $"{lane.Name} {lane.ExecutionsCount} ({lane.Corpus.Count})")));

    private sealed class Lane(string name)
    {
        public string Name => name;

        public List<byte[]> Corpus { get; } = [];

        public TimeSpan Time { get; set; }

        public long ExecutionsCount { get; set; }
    }
}
