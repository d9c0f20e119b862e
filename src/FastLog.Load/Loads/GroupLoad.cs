using FastLog.Client;
using FastLog.Load.Conditions;
using FastLog.Load.Measuring;
using FastLog.Load.Membership;
using FastLog.Load.Results;

namespace FastLog.Load.Loads;

/// <summary>Many groups with members: how long they take to become stable, and what their heartbeats cost at rest.</summary>
/// <remarks>A heartbeat's latency runs from the moment it is sent.</remarks>
internal sealed class GroupLoad(LoadTarget target, GroupSettings settings, TimeSpan rest)
{
    /// <summary>Runs it; ends early, with what was done until then, when it is cancelled.</summary>
    /// <exception cref="LoadFailedException">The groups do not become or stay stable, or a connection was lost.</exception>
    /// <exception cref="KafkaException">The broker cannot be reached, or refuses the topic.</exception>
    /// <exception cref="ProcessGoneException">The broker's process is not there.</exception>
    /// <exception cref="OperationCanceledException">Cancelled before the groups were stable.</exception>
    public async Task<LoadResult> RunAsync(CancellationToken cancellationToken)
    {
        var extent = new LoadExtent { RecordsCount = long.MaxValue, Duration = rest };
        var conditions = RunConditions.Of(
            $"time the heartbeats of {settings.GroupsCount:N0} {(settings.IsConsumerProtocol ? "consumer" : "classic")}"
            + $" groups of {settings.MembersPerGroup:N0}, after forming them");
        conditions = await Announcement.PrepareAsync(target, conditions, extent, cancellationToken)
            .ConfigureAwait(false);
        using LoadStop stop = new(cancellationToken);
        await using MemberFleet fleet = new(target, settings, stop);
        await fleet.OpenAsync().ConfigureAwait(false);
        long? residentBefore = target.ResidentBytes();
        Measurement forming = Measurement.Start(target.BrokerPids);
        using (LiveProgress.Start(target, "groups", settings.GroupsCount, () => fleet.Counts.StableCount))
        {
            await fleet.FormAsync().ConfigureAwait(false);
        }

        Measured formed = forming.Stop();
        long formingRebalances = fleet.Counts.RebalancesCount;
        var result = await new LoadMeter(LoadKind.Groups, target, conditions, fleet.Counts, null, stop)
            .RunAsync(new() { RecordsCount = long.MaxValue }, _ => fleet.RestAsync(rest)).ConfigureAwait(false);

        // Heartbeats go on: their count is taken once, with their latencies.
        var count = result.AcknowledgementLatency!.Count;
        result = result with
        {
            RecordsCount = count,
            WarmupRecordsCount = 0,
            Produced = result.Produced! with { RecordsCount = count, BatchesCount = count },
            Groups = new GroupsSummary
            {
                Protocol = settings.IsConsumerProtocol ? "consumer" : "classic",
                GroupsCount = settings.GroupsCount,
                MembersCount = fleet.MembersCount,
                ConnectionsCount = fleet.ConnectionsCount,
                StableSeconds = formed.Seconds,
                FormingBrokerCpuSeconds = formed.Broker?.CpuSeconds,
                FormingRebalancesCount = formingRebalances,
                RestRebalancesCount = fleet.Counts.RebalancesCount,
                ResidentBytesBefore = residentBefore,
                ErrorsByName = fleet.Counts.ErrorsByName,
            },
        };
        await fleet.LeaveAsync().ConfigureAwait(false);
        return result;
    }
}
