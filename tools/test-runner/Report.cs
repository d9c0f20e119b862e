namespace FastLog.TestRunner;

/// <summary>The end of a run: where the time went, what was skipped, what failed, and the counts.</summary>
internal static class Report
{
    private const int SlowClassesCount = 20;

    /// <param name="output">Gets the report.</param>
    /// <param name="results">Of all jobs.</param>
    /// <param name="expectedSkips">How the names of tests begin that may be skipped; null if any may.</param>
    /// <returns>Whether the run has passed.</returns>
    public static bool Write(TextWriter output, IReadOnlyList<JobResult> results, IReadOnlyList<string>? expectedSkips)
    {
        bool IsExpected(string test) =>
            expectedSkips?.Any(start => start != "" && test.StartsWith(start, StringComparison.Ordinal)) ?? true;

        var skips = results.SelectMany(result => result.Skips).ToLookup(skip => IsExpected(skip.Name));
        List<string> failures =
        [
            .. results.SelectMany(result => result.Failures)
                .Select(failure => $"{failure.Name}: {failure.Message.Split('\n')[0]}"),
            .. skips[false].Select(skip => $"{skip.Name} must not be skipped here: {skip.Reason}"),
        ];

        Section(output, "the slowest classes", results.SelectMany(result => result.ClassSeconds)
            .OrderByDescending(taken => taken.Value)
            .Take(SlowClassesCount)
            .Select(taken => $"{taken.Value,5:0} s  {taken.Key}"));
        Section(output, $"{results.Sum(result => result.CpuSeconds):0} CPU s, by job", results
            .OrderByDescending(result => result.CpuSeconds)
            .Select(result => $"{result.CpuSeconds,5:0} CPU s in {result.Seconds,4:0} s  {result.Job.Name}"
                + (result.Job.IsLong ? " (long)" : "")));
        Section(output, "left for --long, and not counted", results
            .Where(result => result.LeftOutCount > 0)
            .Select(result => $"{result.LeftOutCount,5} of {result.Job.Name}"));
        Section(output, "skipped", skips[true]
            .GroupBy(skip => skip.Reason, skip => $"    {skip.Name}")
            .SelectMany(reason => reason.Order().Prepend(reason.Key)));
        Section(output, "failed", failures);

        var passedCount = results.Sum(result => result.PassedCount);
        output.WriteLine($"\n{Counts(passedCount, failures.Count, skips[true].Count())}");
        return failures.Count == 0 && passedCount > 0;
    }

    public static string Counts(int passed, int failed, int skipped) =>
        $"{passed} passed, {failed} failed{(skipped > 0 ? $", {skipped} skipped" : "")}";

    private static void Section(TextWriter output, string title, IEnumerable<string> lines)
    {
        if (string.Join('\n', lines) is { Length: > 0 } text)
        {
            output.WriteLine($"\n== {title}\n{text}");
        }
    }
}
