using FastLog.Client;
using FastLog.Load.Committing;
using FastLog.Load.Conditions;
using FastLog.Load.Measuring;
using FastLog.Load.Results;

namespace FastLog.Load.Loads;

/// <summary>Many groups commit offsets; at the end the broker must have the newest that it acknowledged to each.</summary>
/// <remarks>In an open loop latencies run from the time a commit was meant to be sent, whenever it was.</remarks>
internal sealed class CommitLoad(LoadTarget target, CommitSettings settings, LoadExtent extent)
{
    /// <summary>Runs it; ends early, with what was done until then, when it is cancelled.</summary>
    /// <exception cref="LoadFailedException">A connection was lost, or an acknowledged offset.</exception>
    /// <exception cref="KafkaException">The broker cannot be reached, or refuses the topic.</exception>
    /// <exception cref="ProcessGoneException">The broker's process is not there.</exception>
    /// <exception cref="OperationCanceledException">Cancelled before the clock started.</exception>
    public async Task<LoadResult> RunAsync(CancellationToken cancellationToken)
    {
        var conditions = new RunConditions
        {
            Work = $"commit offsets for {Wording.Count(settings.GroupsCount, "group")} on "
                + Wording.Count(settings.ConnectionsCount, "connection"),
            OfferedPerSecond = settings.RateCommitsPerSecond,
        };
        conditions = await Announcement.PrepareAsync(target, conditions, extent, cancellationToken)
            .ConfigureAwait(false);
        using LoadStop stop = new(cancellationToken);
        await using CommitFleet fleet = new(target, settings, stop);
        await fleet.OpenAsync().ConfigureAwait(false);
        var result = await new LoadMeter(LoadKind.Commits, target, conditions, fleet, null, stop)
            .RunAsync(extent, fleet.RunAsync).ConfigureAwait(false);
        return result with
        {
            PartitionsCount = settings.PartitionsCount,
            Pacing = fleet.Pacing(),
            Commits = new CommitsSummary
            {
                GroupsCount = settings.GroupsCount,
                ConnectionsCount = result.Produced!.ClientsCount,
                OffsetsPerCommit = settings.PartitionsCount,
                ErrorsByName = fleet.ErrorsByName,
                OffsetsVerifiedCount = stop.IsInterrupted ? 0 : await fleet.JudgeAsync().ConfigureAwait(false),
            },
        };
    }
}
