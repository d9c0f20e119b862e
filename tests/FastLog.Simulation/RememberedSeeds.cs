using System.Globalization;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation;

/// <summary>
/// Finds a seed whose history has some property, and tries the seed that had it last time first. A change to the node
/// can give that seed another history. The search then starts from 1 and writes its find to the file.
/// </summary>
/// <param name="path">A file with one line for each search: the seed, a space and the search's name.</param>
internal sealed class RememberedSeeds(string path)
{
    private readonly Lock _lock = new();

    /// <summary>The seeds that are committed with the tests, so that a fresh clone does not search.</summary>
    public static RememberedSeeds OfTests { get; } =
        new(Checkout.PathOf("tests/FastLog.Simulation/remembered-seeds.txt"));

    /// <exception cref="SimulationFailure">No seed up to <paramref name="seedMax"/> fits.</exception>
    public int Find(string search, int seedMax, Func<int, bool> fits)
    {
        if (Read().TryGetValue(search, out var last) && fits(last))
        {
            return last;
        }

        // The seeds are always the same, so a failure says that a check went blind, not that luck was bad.
        foreach (var seed in Enumerable.Range(1, seedMax))
        {
            if (seed != last && fits(seed))
            {
                Remember(search, seed);
                return seed;
            }
        }

        throw new SimulationFailure($"In none of {seedMax} histories did this happen: {search}");
    }

    /// <summary>The seed that each search will try first.</summary>
    public Dictionary<string, int> Read()
    {
        lock (_lock)
        {
            return File.ReadLines(path)
                .Select(line => line.Split(' ', 2))
                .ToDictionary(words => words[1], words => int.Parse(words[0], CultureInfo.InvariantCulture));
        }
    }

    private void Remember(string search, int seed)
    {
        lock (_lock)
        {
            var seeds = new SortedDictionary<string, int>(Read(), StringComparer.Ordinal) { [search] = seed };
            File.WriteAllLines(path, seeds.Select(found => $"{found.Value} {found.Key}"));
        }
    }
}
