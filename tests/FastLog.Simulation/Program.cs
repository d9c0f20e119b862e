using System.Diagnostics;
using System.Globalization;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Disks;
using FastLog.Simulation.Healing;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;
using FastLog.Simulation.Quorum;
using FastLog.Simulation.Tiering;
using FastLog.Simulation.Transactions;
using FastLog.Simulation.Transactions.World;

namespace FastLog.Simulation;

/// <summary>Runs histories by the thousand, or one with all its events: see <c>tools/simulate.sh</c>.</summary>
internal static class Program
{
    private const int SliceCount = 5_000;

    private static readonly Dictionary<string, Func<int, Action<string>?, string?>> Kinds = new()
    {
        ["quorum"] = static (seed, tell) => Histories.FindFailure(seed, Mistake.None, tell),
        ["brokers"] = static (seed, tell) => BrokerHistories.FindFailure(seed, BrokerMistake.None, tell),
        ["disks"] = static (seed, tell) => DiskHistory.FindFailure(seed, BrokerMistake.None, tell),
        ["healing"] = static (seed, tell) => HealingHistory.FindFailure(seed, tell),
        ["rot"] = static (seed, tell) => RotHistory.FindFailure(seed, tell),
        ["tiered"] = static (seed, tell) => TieredHistory.FindFailure(seed, BrokerMistake.None, tell),
        ["disasters"] = static (seed, tell) => DisasterHistory.FindFailure(seed, tell),
        ["transactions"] = static (seed, tell) =>
            TransactionHistories.FindFailure(seed, PlantedMistake.None, tell),
    };

    private static int Main(string[] arguments)
    {
        if (arguments.Length != 3
            || !Kinds.TryGetValue(arguments[0], out var findFailure)
            || !int.TryParse(arguments[1], NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            || !int.TryParse(arguments[2], NumberStyles.None, CultureInfo.InvariantCulture, out var firstSeed))
        {
            Console.Error.WriteLine(
                $"usage: simulate {string.Join('|', Kinds.Keys)} COUNT FIRST-SEED, both whole numbers from 0 on");
            return 2;
        }

        return count == 1 ? RunOne(findFailure, firstSeed) : RunMany(arguments[0], findFailure, count, firstSeed);
    }

    private static int RunOne(Func<int, Action<string>?, string?> findFailure, int seed)
    {
        var failure = findFailure(seed, Console.Out.WriteLine);
        Console.WriteLine(failure ?? $"seed {seed}: nothing failed");
        return failure is null ? 0 : 1;
    }

    private static int RunMany(
        string kind, Func<int, Action<string>?, string?> findFailure, int count, int firstSeed)
    {
        var started = Stopwatch.GetTimestamp();
        var failuresCount = 0;
        for (var done = 0; done < count;)
        {
            var slice = Math.Min(SliceCount, count - done);
            foreach (var (seed, failure) in HistoryRuns.Run(firstSeed + done, slice, seed => findFailure(seed, null)))
            {
                failuresCount++;
                Console.WriteLine($"seed {seed}: {failure.Split('\n')[0]}");
                Console.WriteLine($"  with all its events: ./tools/simulate.sh {kind} 1 {seed}");
            }

            done += slice;
            Console.WriteLine(
                $"{done} histories in {Stopwatch.GetElapsedTime(started).TotalSeconds:0} s, {failuresCount} failed");
        }

        return failuresCount == 0 ? 0 : 1;
    }
}
