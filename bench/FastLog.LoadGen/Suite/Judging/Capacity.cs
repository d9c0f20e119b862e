using FastLog.LoadGen.Suite.Runs;
using FastLog.LoadGen.Suite.Scenarios;

namespace FastLog.LoadGen.Suite.Judging;

/// <summary>Which parts of the machine were at their limit in a run.</summary>
[Flags]
internal enum Saturated
{
    Neither = 0,
    Disk = 1,
    Cores = 2,
}

/// <summary>What the machine has, and how much of it a broker's runs took.</summary>
/// <param name="DiskMegabytesPerSecond">The disk's sustained rate; null when it was not measured.</param>
/// <param name="CpusCount">Its cores.</param>
internal sealed record Capacity(double? DiskMegabytesPerSecond, int CpusCount)
{
    private const double SaturatedShareMin = 0.9;

    /// <summary>How many disks of that rate the nodes of a cluster have together.</summary>
    public int DisksCount { get; init; } = 1;

    /// <summary>What the nodes of a load have, with all their disks counted as one.</summary>
    public Capacity Of(LoadShape load) =>
        new(DiskMegabytesPerSecond * Math.Min(DisksCount, load.ReplicasCount), CpusCount);

    /// <summary>What was acknowledged as a share of the disk's rate. All replicas are on that disk.</summary>
    public double? AcknowledgedShare(CaseResult? measured, LoadShape load) =>
        load is { IsTimed: true, Rate: null, IsReading: false }
            ? measured?.Median(FigureKind.MegabytesPerSecond) * load.ReplicasCount / DiskMegabytesPerSecond
            : null;

    /// <summary>What the disk wrote as a share of its rate.</summary>
    public double? DeviceShare(CaseResult measured) =>
        measured.Median(FigureKind.DeviceMegabytesPerSecond) / DiskMegabytesPerSecond;

    public double? CoresShare(CaseResult measured) => measured.Median(FigureKind.MachineCpus) / CpusCount;

    /// <summary>The disk counts by its rate, because one small request at a time also keeps it busy.</summary>
    public Saturated SaturatedIn(CaseResult measured) =>
        (DeviceShare(measured) >= SaturatedShareMin ? Saturated.Disk : Saturated.Neither)
        | (CoresShare(measured) >= SaturatedShareMin ? Saturated.Cores : Saturated.Neither);
}
