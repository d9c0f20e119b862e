using FastLog.Cluster.Capacity;
using FastLog.Storage.Directories;

namespace FastLog.Cluster.Tests.Capacity;

/// <summary>The counters of a broker with four cores and one disk, under rates that never change.</summary>
internal sealed record SteadyLoad(
    double Bytes = 40e6,
    double BatchBytes = 16_000,
    double ReadBytes = 0,
    double Cores = 0.2,
    double OthersCores = 0,
    double Rounds = 50,
    double? CommittedLogs = null,
    double Produces = 0,
    double Fetches = 0,
    double FetchedBytes = 0,
    double Compiling = 0,
    double? QuotaCores = null,
    double Sockets = 0.05,
    double Commits = 0.05,
    double Fetcher = 0,
    bool IsSaturated = false,
    string JournalPath = "/data",
    DiskAmount Configured = default,
    DiskAmount Learned = default,
    double BusyShare = 0,
    DiskAmount OfCgroup = default)
{
    public CapacityReport Report(IReadOnlyList<DiskTraffic>? peaks = null) =>
        CapacityReport.Of(new(At(10), At(20)), peaks ?? []);

    public NodeSample At(double seconds)
    {
        var (bytes, batches) = (Bytes * seconds, Bytes * seconds / BatchBytes);
        var threads = new Dictionary<int, (string, double)>
        {
            [1] = (Resource.SocketThreads, Sockets * seconds),
            [2] = (Resource.SocketThreads, 0),
            [3] = (Resource.CommitPath, Commits * seconds),
        };
        var device = new DeviceSample("sda", new(2 * bytes, 400 * seconds), new(ReadBytes * seconds, 0), seconds);
        var load = new DirectoryLoad
        {
            Journal = new((long)(Rounds * seconds), (long)(CommittedLogs * seconds ?? batches), (long)bytes),
            SaturatedSeconds = IsSaturated ? seconds : 0,
            Limit = new(Learned.Bytes, Learned.Operations),
            BusyShare = BusyShare,
        };
        return new NodeSample(seconds)
        {
            Host = new(
                new CpuSample(
                    Cores * seconds, Compiling * seconds, (4 - Cores - OthersCores) * seconds, 4, QuotaCores, threads),
                new Dictionary<string, DeviceSample> { ["/data"] = device with { WriteLimit = OfCgroup } }),
            DiskLimit = Configured,
            Directories = { ["/data"] = new(JournalPath, load, new() { [new("t", 0)] = new(bytes, batches) }) },
            Fetched = { [new("t", 0)] = new(0, 0, FetchedBytes * seconds) },
            Connections =
            {
                [1] = (new("producer", "user", "host"), new(bytes, batches, 0, Produces * seconds)),
                [2] = (new("consumer", "user", "host"), new(0, 0, FetchedBytes * seconds, Fetches * seconds)),
            },
            FetcherSeconds = { [(2, 0, 0)] = Fetcher * seconds },
        };
    }
}
