using FastLog.Simulation.Brokers;
using FastLog.Simulation.Disks;
using FastLog.Simulation.Healing;
using FastLog.Simulation.Mirrors;
using FastLog.Simulation.Mistakes;
using FastLog.Simulation.Quorum;
using FastLog.Simulation.Tiering;
using FastLog.Simulation.Transactions;
using FastLog.Simulation.Transactions.World;

namespace FastLog.Simulation;

/// <summary>A choice of faults and workloads.</summary>
/// <param name="Name">What <c>tools/simulate.sh</c> calls it.</param>
/// <param name="FindFailure">Runs a seed, tells its events to whoever listens, and returns what failed or null.</param>
internal sealed record Profile(string Name, Func<int, Action<string>?, string?> FindFailure)
{
    public static IReadOnlyList<Profile> All { get; } =
    [
        new("mixed", MixedHistory.FindFailure),
        new("brokers", static (seed, tell) => BrokerHistory.FindFailure(seed, BrokerMistake.None, tell)),
        new("order", OrderHistory.FindFailure),
        new("undelete", UndeleteHistory.FindFailure),
        new("disks", static (seed, tell) => DiskHistory.FindFailure(seed, BrokerMistake.None, tell)),
        new("healing", HealingHistory.FindFailure),
        new("zones", ZoneHistory.FindFailure),
        new("rot", RotHistory.FindFailure),
        new("tiered", static (seed, tell) => TieredHistory.FindFailure(seed, BrokerMistake.None, tell)),
        new("disasters", static (seed, tell) => DisasterHistory.FindFailure(seed, tell)),
        new("mirror", static (seed, tell) => MirrorHistory.FindFailure(seed, BrokerMistake.None, tell)),
        new("standby", static (seed, tell) => StandbyHistory.FindFailure(seed, BrokerMistake.None, tell)),
        new("transactions", static (seed, tell) => TransactionHistories.FindFailure(seed, PlantedMistake.None, tell)),
        new("quorum", static (seed, tell) => Histories.FindFailure(seed, Mistake.None, tell)),
    ];

    public static Profile? Find(string name) => All.FirstOrDefault(profile => profile.Name == name);

    /// <summary>All events of a seed, and its outcome.</summary>
    public Trace Trace(int seed)
    {
        List<string> lines = [];
        var failure = FindFailure(seed, lines.Add);
        return new(string.Join('\n', lines), failure);
    }

    /// <summary>A failure, with the command that repeats it.</summary>
    public string Describe(int seed, string failure) => $"./tools/simulate.sh {Name} 1 {seed} fails: {failure}";
}
