using FastLog.Metadata.Images;
using FastLog.Simulation.Clients;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Tiering;

/// <summary>
/// All that was ever said of one tiered partition, by whichever tier or replica, and what follows from it. A record is
/// firm unless an unclean election came after it while the store did not have it.
/// </summary>
internal sealed class PartitionLedger(SimulatedWorld world, string name)
{
    private readonly SortedDictionary<long, ReadRecord> _known = [];
    private readonly Dictionary<long, (string Value, int UploadEpoch)> _stored = [];
    private readonly Dictionary<string, long> _offsets = new(StringComparer.Ordinal);
    private readonly Dictionary<int, long> _startsByEpoch = [];
    private readonly List<(int Epoch, long StoreEnd)> _uncleanElections = [];

    public string Name => name;

    /// <summary>The highest start that anybody has had a reason for: what lies below may be gone.</summary>
    public long StartMax { get; private set; }

    /// <summary>Whether tiering was switched off: each replica has had a start of its own since.</summary>
    public bool WasSwitchedOff { get; set; }

    /// <summary>Whether a leader had to go on in the store behind records that it was right to delete.</summary>
    public bool HasGap { get; set; }

    /// <summary>How far a lost cluster had deleted records without a mark in the store; -1 if it had not.</summary>
    public long UnmarkedStart { get; set; } = -1;

    public bool HadUncleanElection => _uncleanElections.Count > 0;

    public bool IsFirm(long offset, int epoch) =>
        !_uncleanElections.Exists(election => election.Epoch > epoch && election.StoreEnd <= offset);

    /// <summary>Whether what lies below an offset may be missing although older records are there.</summary>
    public bool MaySkipTo(long offset) => offset <= (WasSwitchedOff ? StartMax : UnmarkedStart);

    public void AllowStart(long offset) => StartMax = Math.Max(StartMax, offset);

    public void OnUncleanElection(int epoch, long storeEnd) => _uncleanElections.Add((epoch, storeEnd));

    /// <summary>The firm records that are known, in order.</summary>
    public IEnumerable<ReadRecord> Firm() => _known.Values.Where(record => IsFirm(record.Offset, record.Epoch));

    /// <summary>The highest start that a leader of an epoch, or one before, has told of.</summary>
    public long StartMinOf(int epoch) =>
        _startsByEpoch.Where(told => told.Key <= epoch).Select(told => told.Value).DefaultIfEmpty().Max();

    /// <summary>A leader has told where the partition starts.</summary>
    /// <param name="epoch">Its epoch.</param>
    /// <param name="start">What it says.</param>
    /// <param name="startMin">What <see cref="StartMinOf"/> was before it was asked.</param>
    public void OnStart(int epoch, long start, long startMin)
    {
        if (start > StartMax || (start < startMin && !WasSwitchedOff))
        {
            throw world.Fail($"{name} starts at {start} in epoch {epoch}, and not from {startMin} to {StartMax}");
        }

        _startsByEpoch[epoch] = Math.Max(start, _startsByEpoch.GetValueOrDefault(epoch));
    }

    /// <summary>The controller has recorded a segment with these records.</summary>
    public void OnStored(in RemoteSegment segment, IEnumerable<ReadRecord> records)
    {
        foreach (var record in records)
        {
            OnCommitted(record, "in the store", segment.LeaderEpoch);
            _stored[record.Offset] = (record.Value, segment.LeaderEpoch);
        }
    }

    /// <summary>A producer was told, in this epoch or later, that all in-sync replicas have its records.</summary>
    public void OnAcknowledged(long baseOffset, IReadOnlyList<string> values, int epoch)
    {
        for (var i = 0; i < values.Count; i++)
        {
            OnCommitted(new(baseOffset + i, values[i], epoch, TimestampMs: -1), "in an acknowledgement", epoch);
        }
    }

    /// <summary>A record was read or acknowledged.</summary>
    /// <param name="record">The record; an acknowledgement has no timestamp.</param>
    /// <param name="where">Who says so.</param>
    /// <param name="leaderEpoch">The epoch of the leader that says so; -1 for a follower.</param>
    public void OnCommitted(ReadRecord record, string where, int leaderEpoch)
    {
        var (offset, value) = (record.Offset, record.Value);
        if (_stored.TryGetValue(offset, out var stored) && stored.UploadEpoch <= leaderEpoch && stored.Value != value)
        {
            throw world.Fail($"{name}: offset {offset} is {stored.Value} in the store, and {value} {where}");
        }

        if (!IsFirm(offset, record.Epoch))
        {
            return;
        }

        var wasFirm = _known.TryGetValue(offset, out var known) && IsFirm(offset, known.Epoch);
        if (wasFirm && known.Value != value)
        {
            throw world.Fail($"{name}: offset {offset} was {known.Value}, and is {value} {where}");
        }

        // Who has lost a batch, or has deleted it, does not know it again.
        if (_offsets.TryGetValue(value, out var other) && other != offset
            && Math.Min(other, offset) >= StartMax && !HadUncleanElection)
        {
            throw world.Fail($"{name}: {value} was written once and is there twice, at {other} and {offset}");
        }

        _offsets[value] = offset;
        _known[offset] = wasFirm && record.TimestampMs < 0 ? known : record;
    }

    /// <summary>At the end: all that a replica has on both tiers.</summary>
    public void CheckAll(int brokerId, long start, Dictionary<long, ReadRecord> records)
    {
        foreach (var record in records.Values)
        {
            OnCommitted(record, $"on broker {brokerId}", int.MaxValue);
        }

        foreach (var kept in Firm()
            .Where(record => record.Offset >= Math.Min(start, StartMax) && record.Offset >= UnmarkedStart))
        {
            if (!records.TryGetValue(kept.Offset, out var found) || found.Value != kept.Value)
            {
                throw world.Fail($"{name}: {kept.Value} was committed at {kept.Offset}; broker {brokerId} lacks it");
            }
        }
    }
}
