namespace FastLog.TestRunner;

/// <summary>A process in the queue: the tests of one project, or a check of the style.</summary>
/// <param name="Name">What the report and the log file call it.</param>
/// <param name="Command">The program and its arguments.</param>
/// <param name="HasTests">Whether it prints xunit's events. A check has only an exit code.</param>
/// <param name="Computes">True if it waits for no real node, so that it can live on spare processor time.</param>
internal sealed record Job(string Name, IReadOnlyList<string> Command, bool HasTests, bool Computes)
{
    private static readonly string[] ComputingRooms =
    [
        "Architecture", "Configs", "Coordination", "Metadata", "Protocol", "Raft", "Records", "Simulation", "Storage",
        "TestRunner",
    ];

    // These start many processes, most of which end before it would pay to compile their warm methods again. Other
    // rooms have tests that count allocations, which need that second compilation.
    private static readonly string[] StartingRooms = ["Aspire", "Console", "Interop", "LoadGen", "Packages", "Server"];

    public static Job OfTests(Project project, bool isQuick, int coresCount)
    {
        var computes = ComputingRooms.Contains(project.Room);
        string[] tuning = StartingRooms.Contains(project.Room) ? ["env", "DOTNET_TC_CallCountThreshold=0x1000"] : [];
        string[] filter = isQuick ? ["-trait-", "Speed=Slow"] : [];

        // Tests of real nodes wait for most of their time. With many more at once, nodes starve until sessions end.
        var classesAtOnce = computes ? coresCount : coresCount * 2;
        return new Job(
            project.Room,
            [
                .. tuning, "dotnet", $"artifacts/bin/{project.Name}/release/{project.Name}.dll", .. filter,
                "-maxThreads", $"{classesAtOnce}", "-reporter", "json", "-noAutoReporters", "-noColor",
            ],
            HasTests: true,
            computes);
    }

    public static Job OfCheck(string name, params string[] command) =>
        new(name, command, HasTests: false, Computes: true);
}
