namespace FastLog.TestRunner;

/// <summary>A process in the queue: the tests of one project, or a check of the style.</summary>
/// <param name="Name">What the report and the log file call it.</param>
/// <param name="Command">The program and its arguments.</param>
/// <param name="HasTests">Whether it prints xunit's events. A check has only an exit code.</param>
/// <param name="Lanes">How many of the queue's lanes it takes.</param>
internal sealed record Job(string Name, IReadOnlyList<string> Command, bool HasTests, int Lanes)
{
    public const string Lint = "lint";

    // Real nodes also need memory and a disk's syncs, which do not grow with the cores.
    private const int ClassesAtOnceMax = 12;

    /// <summary>A job without a lane needs no real clock, and lives on the processor time that others leave.</summary>
    public bool IsInBackground => Lanes == 0;

    /// <summary>Whether it runs its explicit tests, and all repetitions of the others.</summary>
    public bool IsLong { get; init; }

    public static Job OfTests(Project project, bool isQuick, bool isLong, int coresCount)
    {
        string[] filter = isQuick ? ["-trait-", "Speed=Slow"] : [];
        var (lanes, classesAtOnce) = project.Room switch
        {
            // Each class runs several processes under load. Beside more of them, nodes starve until their sessions end.
            "Interop" => (JobQueue.LanesCount, Math.Clamp(coresCount * 3 / 2, 2, ClassesAtOnceMax)),
            "Simulation" => (0, coresCount),
            _ => (1, Math.Min(coresCount * 2, ClassesAtOnceMax)),
        };
        return new Job(
            project.Room,
            [
                "env", $"FASTLOG_TEST_LONG={(isLong ? 1 : 0)}", .. TuningOf(project.Room),
                "dotnet", $"artifacts/bin/{project.Name}/release/{project.Name}.dll", .. filter,
                "-explicit", isLong ? "on" : "off",
                "-maxThreads", $"{classesAtOnce}", "-reporter", "json", "-noAutoReporters", "-noColor",
            ],
            HasTests: true,
            lanes)
        {
            IsLong = isLong,
        };
    }

    public static Job OfCheck(string name, params string[] command) => new(name, command, HasTests: false, Lanes: 0);

    // Most processes end before it would pay to compile their warm methods again.
    private static string[] TuningOf(string room) => room switch
    {
        // These count allocations, some of which only that second compilation removes.
        "Benchmarks" or "Broker" or "Client" or "Load" or "Network" or "Protocol" or "Records" or "Registry"
            or "Replication" or "Security" or "Storage" => [],
        // These mostly start the precompiled executable, for which even counting the calls costs more than it gains.
        "Console" or "Interop" or "LoadGen" =>
            ["DOTNET_TC_CallCountThreshold=0x1000", "DOTNET_TC_CallCountingDelayMs=0x400"],
        _ => ["DOTNET_TC_CallCountThreshold=0x1000"],
    };
}
