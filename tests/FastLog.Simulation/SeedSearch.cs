using System.Diagnostics;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation;

/// <summary>Runs seeds on all cores, prints those that fail, and counts the rare branches.</summary>
/// <param name="profiles">They take the seeds in turn.</param>
/// <param name="output">Gets failures at once, and the counts at the end.</param>
/// <param name="failedSeedsPath">The file to which failed seeds are added; null for none.</param>
internal sealed class SeedSearch(IReadOnlyList<Profile> profiles, TextWriter output, string? failedSeedsPath)
{
    private const int SeedsInTurn = 5;

    private readonly Lock _lock = new();
    private readonly (long Times, int Histories)[] _reached = new (long, int)[RareBranch.All.Count];
    private readonly int[] _historiesCounts = new int[profiles.Count];

    /// <returns>Whether all histories held.</returns>
    public bool Run(int firstSeed, int count, CancellationToken timeUp)
    {
        var watch = Stopwatch.StartNew();
        var failures = HistoryRuns.Run(firstSeed, count, RunOne, timeUp: timeUp);
        output.WriteLine($"{"rare branch",-40}{"times",10}{"histories",12}");
        foreach (var (branch, (times, histories)) in RareBranch.All.Zip(_reached))
        {
            output.WriteLine($"{branch.Name,-40}{times,10}{histories,12}");
        }

        output.WriteLine(string.Join(", ", profiles.Zip(_historiesCounts, (profile, ran) => $"{ran} {profile.Name}")));
        output.WriteLine($"{_historiesCounts.Sum()} histories from seed {firstSeed} on "
            + $"in {watch.Elapsed.TotalSeconds:0} s, {failures.Count} failed");
        return failures.Count == 0;
    }

    private string? RunOne(int seed)
    {
        // Some profiles choose their story by the seed's remainder, so each takes a row of seeds.
        var turn = seed / SeedsInTurn % profiles.Count;
        List<string> lines = [];
        var failure = profiles[turn].FindFailure(seed, lines.Add);
        var counts = RareBranch.All.Select(branch => lines.Count(branch.IsIn)).ToList();
        lock (_lock)
        {
            _historiesCounts[turn]++;
            for (var i = 0; i < counts.Count; i++)
            {
                _reached[i] = (_reached[i].Times + counts[i], _reached[i].Histories + Math.Sign(counts[i]));
            }

            if (failure is not null)
            {
                output.WriteLine(profiles[turn].Describe(seed, failure.Split('\n')[0]));
                if (failedSeedsPath is not null)
                {
                    File.AppendAllLines(failedSeedsPath, [$"{profiles[turn].Name} {seed}"]);
                }
            }
        }

        return failure;
    }
}
