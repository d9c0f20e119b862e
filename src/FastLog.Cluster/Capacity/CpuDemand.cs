using FastLog.Storage.Directories;

namespace FastLog.Cluster.Capacity;

/// <summary>
/// Splits a broker's processor time by what more traffic would do to it. A broker with time to spare commits and
/// answers fetches in tiny steps, so its cores can be full at half of its peak.
/// </summary>
/// <param name="GrowingCores">The work for each byte, batch and request, which grows with the traffic.</param>
/// <param name="GroupedCores">The work for each group commit and each fetch. More traffic makes these larger, and not
/// more frequent.</param>
internal readonly record struct CpuDemand(double GrowingCores, double GroupedCores)
{
    // These prices are on the scale of those in Cost. Only proportions count, so the processor's speed does not matter.
    private const double RoundNs = 25_000;
    private const double CommittedLogNs = 15_000;
    private const double FetchNs = 30_000;

    // On full cores the grouped work yields, but not wholly: the scheduler still gives its threads their turns.
    private const double GroupedShareAtPeak = 1.0 / 3;

    /// <summary>Divides the measured cores in the proportion of the prices of what the broker did.</summary>
    public static CpuDemand Of(CapacityWindow window, double workingCores)
    {
        var traffic = Work.Sum(window.Topics.Select(topic => topic.Work));
        var connections = window.Connections.Select(connection => connection.Work).ToList();

        // Requests are not counted by their kind. A connection that only receives, and whole batches, is a reader.
        var fetches = connections.Where(one => one.Batches == 0 && one.SentBytes >= one.Requests * traffic.BatchBytes)
            .Sum(one => one.Requests);
        var growingNs = Cost.PriceOf(traffic with { Requests = connections.Sum(one => one.Requests) - fetches });
        var groupedNs = (fetches * FetchNs) + window.After.Directories.Keys.Sum(path => window.Rate(path, CommitsNs));
        var grouped = growingNs > 0 ? workingCores * groupedNs / (growingNs + groupedNs) : 0;
        return new(workingCores - grouped, grouped);
    }

    /// <summary>The present traffic as a share of what so many cores allow.</summary>
    public double LoadOn(double cores) =>
        Math.Min(1, GrowingCores / (cores - Math.Min(GroupedCores, GroupedShareAtPeak * cores)));

    private static double CommitsNs(DirectoryLoad load) =>
        (load.RoundsCount * RoundNs) + (load.LogsCount * CommittedLogNs);
}
