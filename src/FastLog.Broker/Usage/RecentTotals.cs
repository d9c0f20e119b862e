using System.Runtime.CompilerServices;

namespace FastLog.Broker.Usage;

/// <summary>The time over which rates are measured. It begins where a slot of <see cref="RecentTotals{T}"/> begins, so
/// it is up to one slot longer than was asked for.</summary>
internal readonly record struct UsageWindow(long StartMs, long NowMs)
{
    public const int SlotMs = 5_000;
    public const int LengthMsMax = 60_000;

    /// <summary>At least a second, so that a broker that has just started reports no huge rates.</summary>
    public long LengthMs => Math.Max(1_000, NowMs - StartMs);

    public static UsageWindow Before(long nowMs, int lengthMs) =>
        new(Math.Max(0, nowMs - Math.Min(lengthMs, LengthMsMax)) / SlotMs * SlotMs, nowMs);
}

/// <summary>
/// Remembers what some growing totals were at the start of each slot of the last minute. Whoever is about to raise them
/// fills in the slots that have begun since the last time, so no timer is needed and idle totals cost nothing.
/// </summary>
/// <remarks>It takes no lock. Threads that meet at the start of a slot may count a batch in the slot before.</remarks>
internal struct RecentTotals<T>
    where T : struct
{
    // The longest window touches 13 slots, and a writer may begin another one while it is read.
    private const int SlotsCount = (UsageWindow.LengthMsMax / UsageWindow.SlotMs) + 2;

    // It comes first, so that it shares a cache line with the totals.
    private long _lastMs;
    private Slots _slots;

    /// <summary>When the totals last grew.</summary>
    public long LastMs => Volatile.Read(ref _lastMs);

    /// <summary>Call this before the totals grow.</summary>
    public void Note(long nowMs, in T totals)
    {
        var lastMs = LastMs;
        if (nowMs <= lastMs)
        {
            return;
        }

        var (last, now) = (lastMs / UsageWindow.SlotMs, nowMs / UsageWindow.SlotMs);
        for (var slot = Math.Max(last, now - SlotsCount) + 1; slot <= now; slot++)
        {
            _slots[(int)(slot % SlotsCount)] = totals;
        }

        Volatile.Write(ref _lastMs, nowMs);
    }

    /// <summary>The totals at the start of a window; null if they have not grown since.</summary>
    public T? AtStartOf(UsageWindow window) =>
        LastMs < window.StartMs ? null : _slots[(int)(window.StartMs / UsageWindow.SlotMs % SlotsCount)];

    [InlineArray(SlotsCount)]
    private struct Slots
    {
        private T _first;
    }
}
