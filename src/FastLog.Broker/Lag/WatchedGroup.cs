using FastLog.Broker.History;

namespace FastLog.Broker.Lag;

/// <summary>A group as it was last measured. Of a share group, a broker knows the partitions that it leads. The
/// sum and the lags leave out partitions without a committed offset, which only the outlook counts.</summary>
public sealed record WatchedGroup(
    KnownLag Known, Outlook Outlook, bool IsShared, IReadOnlyList<(string Topic, int Index, long Lag)> Lags);
