using static System.FormattableString;

namespace FastLog.Cluster.Capacity;

/// <summary>Judges the cores, and the stages of a broker that cannot use more than one core each.</summary>
internal static class CpuResources
{
    private const string Unread = "this broker cannot read the system's counters";

    // A broker with less of a full machine would get more from the scheduler if it asked, but nobody knows how much.
    private const double OwnShareMin = 0.2;

    public static Resource Cores(CapacityWindow window)
    {
        if ((window.Before.Host.Cpu, window.After.Host.Cpu) is not ({ } before, { } after))
        {
            return new(Resource.Cores, "", null, null, Unread);
        }

        var used = window.Rate(before.UsedSeconds, after.UsedSeconds);
        var left = Math.Max(0.01, used + window.Rate(before.IdleSeconds, after.IdleSeconds));
        var (limit, source) = after.QuotaCores is { } quota && quota < left
            ? (quota, "the cgroup allows")
            : (left, "other programs leave");
        var busy = Math.Min(1, used / limit);
        if (busy >= Resource.FullShare && used < OwnShareMin * (after.QuotaCores ?? after.CoresCount))
        {
            return new(Resource.Cores, "", busy, null, Invariant($"{used:0.00} cores; other programs use the rest"));
        }

        // A young process compiles for minutes, and gets that time back. The runtime counts it by the clock, so it
        // includes the compiler's waits for a core: about half of the time when the cores are full.
        var compiling = window.Rate(before.CompilingSeconds, after.CompilingSeconds) / (1 + busy);
        var demand = CpuDemand.Of(window, Math.Max(used / 2, used - compiling));
        var rounds = window.After.Directories.Keys.Sum(path => window.Rate(path, one => one.RoundsCount));
        var detail = Invariant($"{used:0.00} of the {limit:0.00} cores that {source}; {rounds:0} commits/s");
        return new(Resource.Cores, "", busy, demand.LoadOn(limit), detail)
        {
            Advice = "Give the broker more cores, or add brokers. Larger batches cost less CPU for each byte.",
        };
    }

    public static Resource SocketThreads(CapacityWindow window) => BusiestThread(
        window,
        Resource.SocketThreads,
        "One thread serves each connection. Spread the busiest clients over more connections, or enlarge batches.");

    public static Resource CommitPath(CapacityWindow window) => BusiestThread(
        window,
        Resource.CommitPath,
        "Each log directory has its own commit threads. Give a fast disk several entries in log.dirs.");

    public static Resource Replication(CapacityWindow window)
    {
        var before = window.Before.FetcherSeconds;
        var (busy, leaderId) = window.After.FetcherSeconds
            .Select(one => (Math.Min(1, window.Rate(before.GetValueOrDefault(one.Key), one.Value)), one.Key.LeaderId))
            .DefaultIfEmpty((0, -1))
            .Max();
        var detail = leaderId < 0
            ? "this broker follows no leader"
            : $"the busiest fetcher, which copies from broker {leaderId}";
        return new(Resource.Replication, "", busy, busy, detail)
        {
            Advice = "Unless a replica is only catching up, raise num.replica.fetchers, and check the network to "
                + $"broker {leaderId}.",
        };
    }

    private static Resource BusiestThread(CapacityWindow window, string kind, string advice)
    {
        if ((window.Before.Host.Cpu, window.After.Host.Cpu) is not ({ } before, { } after))
        {
            return new(kind, "", null, null, Unread);
        }

        var shares = after.Threads.Where(thread => thread.Value.Kind == kind)
            .Select(thread => window.Rate(before.Threads.GetValueOrDefault(thread.Key).Seconds, thread.Value.Seconds))
            .ToList();
        if (shares.Count == 0)
        {
            return new(kind, "", null, null, "no such thread was found");
        }

        var busy = Math.Min(1, shares.Max());
        var detail = shares.Count == 1 ? "one thread" : $"the busiest of {shares.Count} threads";

        // A broker with one core runs out of it before any single thread does.
        var hasOneCore = after is { CoresCount: 1 } or { QuotaCores: <= 1 };
        var load = hasOneCore ? Math.Min(busy, Cores(window).Load ?? busy) : busy;
        return new(kind, "", busy, load, detail) { Advice = advice };
    }
}
