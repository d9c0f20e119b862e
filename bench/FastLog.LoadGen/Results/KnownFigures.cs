namespace FastLog.LoadGen.Results;

/// <summary>The figures that scenarios share. A report's "How to read it" explains them.</summary>
internal static class KnownFigures
{
    public static readonly Figure Seconds = new("seconds");
    public static readonly Figure RecordsPerSecond = new("records/s", "N0", IsMoreBetter: true);
    public static readonly Figure RequestsPerSecond = new("requests/s", "N0", IsMoreBetter: true);
    public static readonly Figure TransactionsPerSecond = new("transactions/s", "N1", IsMoreBetter: true);
    public static readonly Figure ReadRecordsPerSecond = new("read/s", "N0", IsMoreBetter: true);
    public static readonly Figure MegabytesPerSecond = new("MB/s", "N1", IsMoreBetter: true);
    public static readonly Figure SyncedMegabytesPerSecond = new("MB/s with sync", "N1", IsMoreBetter: true);
    public static readonly Figure OfferedMegabytesPerSecond = new("offered MB/s", "0.##");
    public static readonly Figure CatchUpRate = new("old records MB/s", "N0", IsMoreBetter: true);

    public static readonly Figure P50Ms = new("p50 ms");
    public static readonly Figure P99Ms = new("p99 ms");
    public static readonly Figure MaxMs = new("max ms");
    public static readonly Figure ReadP50Ms = new("read p50 ms");
    public static readonly Figure ReadP99Ms = new("read p99 ms");
    public static readonly Figure StartSeconds = new("s to first ack");
    public static readonly Figure LedAgainSeconds = new("s until led again");
    public static readonly Figure FailedRequests = new("failed requests", "N0");

    public static readonly Figure BrokerCpuSecondsPerGigabyte = new("CPU s/GB");
    public static readonly Figure BrokerCpuMicrosecondsPerRecord = new("CPU µs/record");
    public static readonly Figure BrokerCpuMicrosecondsPerRequest = new("CPU µs/request");
    public static readonly Figure BrokerCpus = new("broker CPUs");
    public static readonly Figure ResidentMegabytes = new("MB resident", "N0");
    public static readonly Figure GeneratorCpus = new("load CPUs");
    public static readonly Figure GeneratorCpuSecondsPerGigabyte = new("load CPU s/GB");
    public static readonly Figure OthersCpuShare = new("others' CPU", "P0");
    public static readonly Figure MachineCpus = new("machine CPUs");
    public static readonly Figure CoresShare = new("cores busy", "P0");

    public static readonly Figure WrittenMegabytes = new("written MB", "N0");
    public static readonly Figure DiskReadRate = new("disk reads MB/s", "N1", IsMoreBetter: true);
    public static readonly Figure DeviceMegabytesPerSecond = new("device MB/s", "N1");
    public static readonly Figure DeviceFlushesPerSecond = new("flushes/s", "N0");
    public static readonly Figure DeviceWritesPerMegabyte = new("writes/MB");
    public static readonly Figure DeviceBusyShare = new("device busy", "P0");
    public static readonly Figure DeviceShare = new("disk used", "P0");
    public static readonly Figure DiskShare = new("of disk", "P0", IsMoreBetter: true);
    public static readonly Figure LimitShare = new("of limit", "P0", IsMoreBetter: true);

    public static readonly Figure[] OfCountedLoads =
    [
        RecordsPerSecond, MegabytesPerSecond, BrokerCpuSecondsPerGigabyte, P50Ms, P99Ms, MaxMs,
        BrokerCpuMicrosecondsPerRecord, BrokerCpus, ResidentMegabytes, LimitShare, GeneratorCpus, WrittenMegabytes,
        OthersCpuShare,
    ];

    public static readonly Figure[] OfTimedLoads =
    [
        RecordsPerSecond, MegabytesPerSecond, BrokerCpuSecondsPerGigabyte, P50Ms, P99Ms, SyncedMegabytesPerSecond,
        RequestsPerSecond, BrokerCpuMicrosecondsPerRequest, GeneratorCpus, DeviceMegabytesPerSecond,
        DeviceWritesPerMegabyte, DeviceFlushesPerSecond, DeviceBusyShare, CoresShare, OthersCpuShare, DiskShare,
    ];
}
