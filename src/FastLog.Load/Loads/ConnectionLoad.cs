using FastLog.Client;
using FastLog.Load.Conditions;
using FastLog.Load.Measuring;
using FastLog.Load.Results;
using FastLog.Network;

namespace FastLog.Load.Loads;

/// <summary>Connects again and again, as clients do that live for one request: a connection counts when the client is
/// secure, has logged in and knows what the broker speaks. Then it is closed.</summary>
/// <param name="target">The broker; its topic is not looked at.</param>
/// <param name="clientsCount">So many connect at the same time.</param>
/// <param name="extent">How many connections are made.</param>
internal sealed class ConnectionLoad(LoadTarget target, int clientsCount, LoadExtent extent)
{
    /// <summary>Runs it; ends early, with what was done until then, when it is cancelled.</summary>
    /// <exception cref="KafkaException">The broker refuses a connection, or cannot be reached.</exception>
    /// <exception cref="ProcessGoneException">The broker's process is not there.</exception>
    /// <exception cref="OperationCanceledException">Cancelled before the clock started.</exception>
    public async Task<LoadResult> RunAsync(CancellationToken cancellationToken)
    {
        var cluster = await ClusterProbe.AskAsync(target, hasTopic: false, cancellationToken).ConfigureAwait(false);
        var work = $"open and close connections from {Wording.Count(clientsCount, "client")} "
            + "(the results count each connection as one record)";
        var conditions = Announcement.Make(target, new() { Work = work, Cluster = cluster }, extent);
        using LoadStop stop = new(cancellationToken);
        using BlockPool pool = new();
        var made = new MeasuredFlow(clientsCount);
        var result = await new LoadMeter(LoadKind.Connections, target, conditions, made, null, stop)
            .RunAsync(extent, ConnectAsync).ConfigureAwait(false);
        return result with { PartitionsCount = 0, Produced = null };

        Task ConnectAsync(LoadQuota quota) => stop.ShareAsync(quota, clientsCount, async (_, count) =>
        {
            while (count-- > 0 && MonotonicClock.NowNs is var startNs && startNs < quota.UntilNs)
            {
                await using var connection = await target.ConnectAsync(pool, stop.Token).ConfigureAwait(false);
                made.OnAnswered(startNs);
            }
        });
    }
}
