using System.Runtime.CompilerServices;
using FastLog.Broker.Usage;

namespace FastLog.Broker.Trouble;

/// <summary>What is counted together: the requests of one client, API and topic that have the same cause.</summary>
internal readonly record struct TroubleKey<TCause>(UsageClient Client, string Api, string? Topic, TCause Cause);

/// <summary>A copy of an entry, with its count in the time that was asked for.</summary>
internal readonly record struct TroubleRow<TCause, TSample>(
    TroubleKey<TCause> Key, TSample Sample, long Count, long LastMs);

/// <summary>
/// Counts the trouble of the last hour, and keeps one sample for each key. Any thread may call it. It has no clock.
/// </summary>
/// <remarks>
/// A full table drops a quarter of its entries. For the rest, the users take turns, within a user its addresses, and
/// within an address its client ids. So whoever makes up ever new client ids or topics displaces only their own.
/// That takes long, and threads of disks wait for the lock, so it is done at most once a second. In between, a full
/// table takes no new keys.
/// </remarks>
/// <param name="entriesMax">The bound.</param>
/// <param name="worthOf">Of the entries of one client, those with the highest worth stay.</param>
internal sealed class TroubleTable<TCause, TSample>(int entriesMax, Func<TroubleRow<TCause, TSample>, long> worthOf)
{
    private const int SlotMs = 300_000;
    private const int RoomPeriodMs = 1_000;

    // An hour touches 13 slots.
    private const int SlotsCount = (TroubleWatch.KeptMs / SlotMs) + 1;

    private readonly Lock _gate = new();
    private readonly Dictionary<TroubleKey<TCause>, Entry> _entries = [];
    private long _droppedMs = long.MinValue;
    private long _nextRoomMs = long.MinValue;

    /// <summary>The last time of the newest entry that was dropped for lack of room.</summary>
    public long DroppedMs => Volatile.Read(ref _droppedMs);

    /// <summary>Counts. It allocates only for a new key.</summary>
    /// <param name="key">What is counted.</param>
    /// <param name="sample">It replaces the key's sample, unless that outranks it and is at most five minutes old.
    /// </param>
    /// <param name="rank">The rank of the sample.</param>
    /// <param name="count">How often it happened.</param>
    /// <param name="nowMs">The time.</param>
    public void Add(in TroubleKey<TCause> key, in TSample sample, long rank, long count, long nowMs)
    {
        lock (_gate)
        {
            if (!_entries.TryGetValue(key, out var entry))
            {
                if (_entries.Count >= entriesMax)
                {
                    if (nowMs < _nextRoomMs)
                    {
                        NoteDropped(nowMs);
                        return;
                    }

                    MakeRoom(nowMs);
                }

                _entries[key] = entry = new();
            }

            if (rank >= entry.Rank || nowMs - entry.SampledMs > SlotMs)
            {
                (entry.Sample, entry.Rank, entry.SampledMs) = (sample, rank, nowMs);
            }

            entry.Add(count, nowMs);
        }
    }

    /// <summary>Whether the caller is to log a key now, which is so at most once in five minutes.</summary>
    /// <param name="key">What was counted.</param>
    /// <param name="nowMs">The time.</param>
    /// <param name="mayLog">Is asked under the table's lock, with the time. A key that it refuses stays due.</param>
    public bool TryMarkLogged(in TroubleKey<TCause> key, long nowMs, Func<long, bool> mayLog)
    {
        lock (_gate)
        {
            if (!_entries.TryGetValue(key, out var entry) || nowMs - entry.LoggedMs < SlotMs || !mayLog(nowMs))
            {
                return false;
            }

            entry.LoggedMs = nowMs;
            return true;
        }
    }

    /// <summary>The entries that have counted since a time, which is at most an hour ago. Their counts may begin up to
    /// five minutes earlier.</summary>
    public List<TroubleRow<TCause, TSample>> Since(long startMs)
    {
        lock (_gate)
        {
            return
            [
                .. from one in _entries
                   let entry = one.Value
                   where entry.LastMs >= startMs
                   select new TroubleRow<TCause, TSample>(one.Key, entry.Sample, entry.Since(startMs), entry.LastMs),
            ];
        }
    }

    // The sort is stable: first comes the best row of each owner, in the order given, then the second best of each.
    private static List<TroubleRow<TCause, TSample>> TakeTurns<TOwner>(
        IEnumerable<TroubleRow<TCause, TSample>> rows, Func<UsageClient, TOwner> ownerOf) =>
    [
        .. rows.Index().GroupBy(one => ownerOf(one.Item.Key.Client))
            .SelectMany(own => own.Select((one, turn) => (Turn: turn, one.Index, Row: one.Item)))
            .OrderBy(one => one.Turn)
            .ThenBy(one => one.Index)
            .Select(one => one.Row),
    ];

    private void MakeRoom(long nowMs)
    {
        _nextRoomMs = nowMs + RoomPeriodMs;
        var startMs = nowMs - TroubleWatch.KeptMs;
        foreach (var (key, _) in _entries.Where(one => one.Value.LastMs < startMs).ToList())
        {
            _entries.Remove(key);
        }

        var rows = TakeTurns(Since(startMs).OrderByDescending(worthOf).ThenByDescending(row => row.LastMs), one => one);
        rows = TakeTurns(TakeTurns(rows, client => (client.User, client.Host)), client => client.User);
        foreach (var row in rows.Skip(entriesMax / 4 * 3))
        {
            _entries.Remove(row.Key);
            NoteDropped(row.LastMs);
        }
    }

    private void NoteDropped(long lastMs) => Volatile.Write(ref _droppedMs, Math.Max(_droppedMs, lastMs));

    private sealed class Entry
    {
        private Slots _counts;

        public TSample Sample { get; set; } = default!;

        public long Rank { get; set; }

        public long SampledMs { get; set; }

        public long LastMs { get; private set; }

        public long? LoggedMs { get; set; }

        public void Add(long count, long nowMs)
        {
            // Threads read the clock before they get the lock.
            nowMs = Math.Max(nowMs, LastMs);
            var now = nowMs / SlotMs;
            for (var slot = Math.Max(LastMs / SlotMs, now - SlotsCount) + 1; slot <= now; slot++)
            {
                _counts[(int)(slot % SlotsCount)] = 0;
            }

            LastMs = nowMs;
            _counts[(int)(now % SlotsCount)] += count;
        }

        public long Since(long startMs)
        {
            var (sum, last) = (0L, LastMs / SlotMs);
            for (var slot = Math.Max(Math.Max(0, startMs) / SlotMs, last - SlotsCount + 1); slot <= last; slot++)
            {
                sum += _counts[(int)(slot % SlotsCount)];
            }

            return sum;
        }
    }

    [InlineArray(SlotsCount)]
    private struct Slots
    {
        private long _first;
    }
}
