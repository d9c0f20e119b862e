using FastLog.Client;
using FastLog.Metadata.Images;

namespace FastLog.Server.Commands.Health;

/// <summary>Why a partition has no leader, and what an unclean election would cost. Asks nobody.</summary>
/// <param name="Partition">What metadata say.</param>
/// <param name="Candidates">Who left the in-sync replicas with all that is committed, and who of them crashed.</param>
/// <param name="Running">The brokers that are not fenced.</param>
/// <param name="Logs">What those say of their replicas; Kafka's brokers say nothing.</param>
internal sealed record Outage(
    PartitionMetadata Partition,
    LeaderCandidates Candidates,
    IReadOnlyCollection<int> Running,
    IReadOnlyList<ReplicaTrouble> Logs)
{
    /// <summary>Running brokers that did not answer, although the controller may know their logs.</summary>
    public IReadOnlyCollection<int> Silent { get; init; } = [];

    /// <summary>The brokers whose return, or whose disk's, can end the outage without a loss.</summary>
    public IReadOnlyList<int> Awaited =>
        // One that crashed is of no use alone: it needs another one that is back.
        [.. (Trusted.Any() && Holders.All(IsAway) ? Trusted : Compared).Where(IsAway)];

    /// <summary>The other brokers that are down, whose logs an unclean election would pass over now.</summary>
    public IReadOnlyList<int> PassedOver =>
        Choice is null ? [] : [.. Partition.Replicas.Except(Running).Except(Awaited)];

    /// <summary>Whom an unclean election takes; null for nobody, or when that cannot be told.</summary>
    public int? UncleanLeader => IsChoiceUnknown ? null : Choice;

    /// <summary>What the partition waits for, and why those that are back do not lead.</summary>
    public string Cause => string.Join(
        "; ",
        Holders.Where(Running.Contains).Select(WhyNotLeading).Prepend(Waiting).OfType<string>()
            .Concat(PassedOver.Select(id => $"broker {id} is down, and may have more")));

    /// <summary>What an unclean election does, without a subject; null when no replica runs that it can take.</summary>
    public string? Loss => Choice is not { } id ? null
        : IsChoiceUnknown ? "loses what the new leader lacks"
        : LogOf(id) switch
        {
            null => $"elects broker {id} and loses what it lacks",
            { EndOffset: < 0 } => $"elects broker {id} with what is left of its log, and loses the rest",
            var log => $"elects broker {id}, whose log ends at offset {log.EndOffset}, and loses {LostWith(log)}",
        };

    /// <summary>How many records an unclean election gives up at least; null when that cannot be told.</summary>
    public long? LostRecordsMin => UncleanLeader is { } id && LogOf(id) is { EndOffset: >= 0 } log
        ? Math.Max(0, Committed - log.EndOffset)
        : null;

    /// <summary>Cause and loss in one line.</summary>
    public string Note => Loss is { } loss ? $"{Cause}; an unclean election {loss}" : Cause;

    private IEnumerable<int> Holders =>
        Partition.Replicas.Intersect(Partition.Isr.Concat(Candidates.Eligible).Concat(Candidates.LastKnown));

    private bool IsUnsynced => Logs.Any(log => log.IsUnsynced);

    // When all holders are back and lack records that they had not synced, any other replica may have them.
    private IEnumerable<int> Compared => IsUnsynced && !Holders.Except(Online).Any() ? Partition.Replicas : Holders;

    private IEnumerable<int> Trusted => Holders.Except(Candidates.LastKnown);

    private IEnumerable<int> Online => Partition.Replicas.Intersect(Running).Except(Partition.OfflineReplicas);

    private long Committed => Logs.Max(log => Math.Max(log.HighWatermark, log.FloorOffset));

    private bool IsChoiceUnknown => Online.Count() > 1 && Online.Any(Silent.Contains);

    // As the controller chooses: the longest log, else the first replica that is online, else the first damaged one.
    private int? Choice
    {
        get
        {
            var (longest, end) = ((int?)null, LogEnd.None);
            var isComparable = !Online.Any() || Online.Any(id => LogOf(id) is not null);
            foreach (var id in Online.Concat(Partition.Replicas.Where(id => isComparable && IsDamaged(id))))
            {
                if (LogOf(id) is { } log && end.IsBefore(EndOf(log)))
                {
                    (longest, end) = (id, EndOf(log));
                }
            }

            return longest ?? Online.Concat(Partition.Replicas.Where(IsDamaged)).Cast<int?>().FirstOrDefault();
        }
    }

    private string Waiting => Awaited.Except(Running).ToList() switch
    {
        _ when Awaited.Count == 0 => "has no replica that is known to be complete",
        [] => $"waits for the disk of broker {string.Join(" or ", Awaited)}",
        [var id] => $"waits for broker {id}, which is down",
        var down when IsUnsynced && !Trusted.Any() =>
            $"waits for brokers {string.Join(" and ", down)}, which are down",
        var down when !Trusted.Any() && Holders.All(IsAway) =>
            $"waits for two of brokers {string.Join(", ", down)}, which are down and had crashed",
        var down => $"waits for broker {string.Join(" or ", down)}, which are down",
    };

    private static LogEnd EndOf(ReplicaTrouble log) => new(log.LastEpoch, log.EndOffset);

    private static bool IsBelowFloor(ReplicaTrouble log) =>
        EndOf(log).IsBefore(new(log.FloorEpoch, log.FloorOffset)) || log.EndOffset < log.FloorOffset;

    private ReplicaTrouble? LogOf(int id) => Logs.FirstOrDefault(log => log.BrokerId == id);

    private bool IsDamaged(int id) => LogOf(id) is { IsDamaged: true };

    private bool IsAway(int id) => !Online.Contains(id) && !IsDamaged(id);

    private string? WhyNotLeading(int id) => LogOf(id) switch
    {
        { IsDamaged: true } => $"broker {id} is back, but its log is damaged or gone",
        _ when IsAway(id) => $"broker {id} runs, but its replica is offline",
        { } log when IsBelowFloor(log) =>
            $"broker {id} is back, but its log ends at offset {log.EndOffset} although it once reached "
            + $"{log.FloorOffset}",
        { IsUnsynced: true } when Candidates.LastKnown.Contains(id) =>
            $"broker {id} is back from a crash, and may have lost what it had not synced",
        not null when Candidates.LastKnown.Contains(id) && Holders.Count() > 1 =>
            $"broker {id} is back from a crash, and its log must be compared with a second replica's",
        _ => null,
    };

    private string LostWith(ReplicaTrouble leader)
    {
        var committed = Committed;
        // A log that is long enough but of an older epoch ends in records that were never committed.
        var from = IsBelowFloor(leader) && leader.EndOffset >= committed ? leader.HighWatermark : leader.EndOffset;
        return (committed - leader.EndOffset) switch
        {
            <= 0 => $"whatever was acknowledged from offset {from} on",
            1 => $"at least offset {from} (1 record)",
            var count => $"at least offsets {from} to {committed - 1} ({count} records)",
        };
    }
}
