namespace FastLog.Load.Measuring;

/// <summary>Measures how much of the brokers' CPU time goes to the JIT compilers of a JVM or of .NET.</summary>
/// <param name="pids">The brokers' processes.</param>
/// <param name="procFolder">Where the kernel keeps its files.</param>
internal sealed class CompilerWatch(IReadOnlyList<int> pids, string procFolder = "/proc")
{
    // The kernel cuts a thread's name to 15 characters, and shows it in parentheses. .NET 11 ends the name with
    // "JIT", and earlier versions end it with "Com".
    private static readonly string[] CompilerNames = ["(C1 CompilerThre)", "(C2 CompilerThre)", "(.NET Tiered "];

    // Compiler threads end when they are idle, so each thread is compared with its own earlier time.
    private readonly Dictionary<string, long> _ticksAtStart =
        ReadThreads(pids, procFolder).ToDictionary(thread => thread.Folder, thread => thread.Ticks);

    /// <summary>The compilers' share since this watch was created; 0 if no CPU time was seen.</summary>
    public double ReadShare()
    {
        var (allTicks, compilerTicks) = (0L, 0L);
        foreach (var (folder, ticks, isCompiler) in ReadThreads(pids, procFolder))
        {
            var usedTicks = ticks - _ticksAtStart.GetValueOrDefault(folder);
            allTicks += usedTicks;
            compilerTicks += isCompiler ? usedTicks : 0;
        }

        return allTicks > 0 ? (double)compilerTicks / allTicks : 0;
    }

    private static IEnumerable<(string Folder, long Ticks, bool IsCompiler)> ReadThreads(
        IReadOnlyList<int> pids, string procFolder) =>
        from pid in pids.Distinct()
        from folder in ReadUnlessGone(() => Directory.GetDirectories($"{procFolder}/{pid}/task")) ?? []
        let stat = ReadUnlessGone(() => File.ReadAllText($"{folder}/stat"))
        where stat is not null
        let times = ProcFiles.ParseStat(stat)
        select (folder, times.UserTicks + times.SystemTicks, CompilerNames.Any(stat.Contains));

    // A thread can end at any time. If the whole process is gone, the load's own measurement reports that.
    private static T? ReadUnlessGone<T>(Func<T> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
