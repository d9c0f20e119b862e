using FastLog.Platform.Memory;

namespace FastLog.Broker.Memory;

/// <summary>What metrics, health and the log say of the state of clients.</summary>
/// <param name="Census">Its totals; its holders may change.</param>
/// <param name="Holders">The largest holders.</param>
/// <param name="Clients">The clients that have added the most.</param>
/// <param name="RefusalsCounts">How often new state of each kind was refused since the start.</param>
/// <param name="Refused">Who was refused last, if that was lately.</param>
public sealed record StateReport(
    StateCensus Census,
    IReadOnlyList<(Holder Holder, long Bytes)> Holders,
    IReadOnlyList<(Holder Client, long Bytes, string Address)> Clients,
    long[] RefusalsCounts,
    string? Refused)
{
    /// <summary>A kind as the label of a metric.</summary>
    public static string LabelOf(StateKind kind) => kind switch
    {
        StateKind.Producers => "producer-ids",
        StateKind.TransactionalIds => "transactional-ids",
        StateKind.Groups => "groups",
        StateKind.Offsets => "offsets",
        StateKind.SharePartitions => "share-partitions",
        StateKind.FetchSessions => "fetch-sessions",
        _ => "share-sessions",
    };

    /// <summary>What an operator should know; null while there is room and nobody is refused.</summary>
    public string? Describe(int nodeId)
    {
        var (usedBytes, boundBytes) = (Census.UsedBytes, Census.BoundBytes);
        if (Refused is null && !StateBound.IsShort(boundBytes, usedBytes))
        {
            return null;
        }

        var most = StateCensus.Kinds.MaxBy(kind => Census.Bytes[(int)kind]);

        // After a start the broker does not know who stored the state, and must not blame a client that added little.
        return $"the state of clients takes {Show(usedBytes)} of the {Show(boundBytes)} that broker {nodeId} has for "
            + $"it, mostly for {LabelOf(most).Replace('-', ' ')}"
            + (Holders is [var holder, ..] ? $"; {holder.Holder} has {Show(holder.Bytes)}" : "")
            + (Clients is [var (client, bytes, address), ..] && bytes >= usedBytes / 100
                ? $"; {client}, last at {address}, has added {Show(bytes)}"
                : "")
            + (Refused is null ? "" : $"; {Refused}");
    }

    private static string Show(long bytes) => bytes < 10 << 20 ? $"{bytes >> 10} KiB" : $"{bytes >> 20} MiB";
}
