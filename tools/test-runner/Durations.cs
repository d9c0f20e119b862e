using System.Globalization;

namespace FastLog.TestRunner;

/// <summary>How many seconds the jobs and the slow classes once took. They decide only what starts first.</summary>
internal static class Durations
{
    public const string Path = "tests/durations.txt";

    private const int SecondsMin = 10;

    public static Dictionary<string, int> Read() => File.ReadLines(Path)
        .Select(line => line.Split(' ', 2))
        .ToDictionary(words => words[1], words => int.Parse(words[0], CultureInfo.InvariantCulture));

    public static IEnumerable<string> LinesOf(IEnumerable<JobResult> results) => results
        .SelectMany(result => result.ClassSeconds.Append(new(result.Job.Name, result.Seconds)))
        .Where(taken => taken.Value >= SecondsMin)
        .OrderBy(taken => taken.Key, StringComparer.Ordinal)
        .Select(taken => $"{taken.Value:0} {taken.Key}");
}
