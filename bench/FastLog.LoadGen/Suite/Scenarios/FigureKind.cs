using System.Globalization;

namespace FastLog.LoadGen.Suite.Scenarios;

/// <summary>What a goal can be set for.</summary>
internal enum FigureKind
{
    RecordsPerSecond,
    MegabytesPerSecond,
    BrokerCpuSecondsPerGigabyte,
    BrokerCpuMicrosecondsPerRecord,
    P50Ms,
    P99Ms,
    MaxMs,
    ResidentMegabytes,
    StartSeconds,

    /// <summary>How many CPUs the broker kept busy.</summary>
    BrokerCpus,

    /// <summary>Writes that a client with default settings gave up.</summary>
    FailedRequests,

    /// <summary>From a broker's end until others serve all that it led.</summary>
    LedAgainSeconds,

    /// <summary>FastLog's records a second over those of a peer in the same run.</summary>
    RatioToPeer,

    /// <summary>How many CPUs the load program kept busy.</summary>
    GeneratorCpus,

    /// <summary>What the disk wrote meanwhile.</summary>
    WrittenMegabytes,

    RequestsPerSecond,
    BrokerCpuMicrosecondsPerRequest,

    /// <summary>What was acknowledged, over the time of the run and of a sync of the file system after it.</summary>
    SyncedMegabytesPerSecond,

    DeviceMegabytesPerSecond,
    DeviceFlushesPerSecond,
    DeviceWritesPerMegabyte,

    /// <summary>The share of the time in which the disk had at least one request.</summary>
    DeviceBusyShare,

    /// <summary>How many CPUs broker, load and all others kept busy.</summary>
    MachineCpus,
}

/// <summary>How figures are shown, and which way is better.</summary>
internal static class Figures
{
    public static string Name(FigureKind kind) => kind switch
    {
        FigureKind.RecordsPerSecond => "records/s",
        FigureKind.MegabytesPerSecond => "MB/s",
        FigureKind.BrokerCpuSecondsPerGigabyte => "broker CPU s/GB",
        FigureKind.BrokerCpuMicrosecondsPerRecord => "broker CPU µs/record",
        FigureKind.P50Ms => "p50 ms",
        FigureKind.P99Ms => "p99 ms",
        FigureKind.MaxMs => "max ms",
        FigureKind.ResidentMegabytes => "MB resident",
        FigureKind.StartSeconds => "s to first ack",
        FigureKind.BrokerCpus => "CPUs busy",
        FigureKind.FailedRequests => "failed requests",
        FigureKind.LedAgainSeconds => "s until led again",
        FigureKind.RatioToPeer => "x peer's records/s",
        FigureKind.GeneratorCpus => "load CPUs",
        FigureKind.WrittenMegabytes => "written MB",
        FigureKind.RequestsPerSecond => "requests/s",
        FigureKind.BrokerCpuMicrosecondsPerRequest => "broker CPU µs/request",
        FigureKind.SyncedMegabytesPerSecond => "MB/s with sync",
        FigureKind.DeviceMegabytesPerSecond => "device MB/s",
        FigureKind.DeviceFlushesPerSecond => "flushes/s",
        FigureKind.DeviceWritesPerMegabyte => "writes/MB",
        FigureKind.DeviceBusyShare => "device busy",
        FigureKind.MachineCpus => "machine CPUs",
        _ => throw new ArgumentOutOfRangeException(nameof(kind)),
    };

    /// <summary>What says how fast a broker is; in an open loop all move as many records.</summary>
    public static FigureKind OfSpeed(LoadShape load) =>
        load.Rate is null ? FigureKind.RecordsPerSecond : FigureKind.P99Ms;

    public static bool IsMoreBetter(FigureKind kind) =>
        kind is FigureKind.RecordsPerSecond or FigureKind.MegabytesPerSecond or FigureKind.RatioToPeer
            or FigureKind.RequestsPerSecond or FigureKind.SyncedMegabytesPerSecond;

    public static string Show(double? value, FigureKind kind) => value is { } given ? Show(given, kind) : "-";

    /// <summary>With so many digits as mean something.</summary>
    public static string Show(double value, FigureKind kind) => kind switch
    {
        FigureKind.RecordsPerSecond or FigureKind.RequestsPerSecond or FigureKind.DeviceFlushesPerSecond =>
            Text(value, "N0"),
        FigureKind.MegabytesPerSecond or FigureKind.SyncedMegabytesPerSecond or FigureKind.DeviceMegabytesPerSecond =>
            Text(value, "N1"),
        FigureKind.DeviceBusyShare => Text(value, "P0"),
        FigureKind.BrokerCpuMicrosecondsPerRequest => Text(value, value < 100 ? "N1" : "N0"),
        FigureKind.ResidentMegabytes or FigureKind.FailedRequests or FigureKind.WrittenMegabytes => Text(value, "N0"),
        FigureKind.BrokerCpuMicrosecondsPerRecord => Text(value, value < 10 ? "N2" : "N1"),
        FigureKind.P50Ms or FigureKind.P99Ms or FigureKind.MaxMs => Text(value, value < 10 ? "N2" : value < 100 ? "N1" : "N0"),
        _ => Text(value, "N2"),
    };

    private static string Text(double value, string format) => value.ToString(format, CultureInfo.InvariantCulture);
}
