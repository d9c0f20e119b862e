using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Checks;

/// <summary>
/// What clients may rely on in one partition: an offset has one value to whoever reads it, what was acknowledged by all
/// in-sync replicas stays where it is, and a batch of an idempotent producer is there once.
/// </summary>
internal sealed class PartitionRecordsCheck(string partition)
{
    private readonly Dictionary<long, string> _seen = [];
    private readonly Dictionary<long, string> _acknowledged = [];
    private readonly HashSet<(long Offset, string Value)> _excused = [];
    private readonly List<(long AtMs, string Value)> _loneAcks = [];

    /// <summary>Records that were acknowledged by all in-sync replicas.</summary>
    public int AcknowledgedCount => _acknowledged.Count;

    /// <summary>Whether clients may find that the log is not the one they knew, through no fault of a broker.</summary>
    public bool MayDiverge { get; set; }

    /// <summary>For how long a leader may give acknowledgements with acks=1 that are then lost; null for no bound.
    /// With 0, none is lost.</summary>
    public int? LoneAcksMsMax { get; set; }

    /// <summary>Whether a producer was told that all in-sync replicas have a record.</summary>
    public bool IsAcknowledged(long offset, string value) => _acknowledged.GetValueOrDefault(offset) == value;

    /// <summary>Nobody can keep this record: no whole copy of it is left, or an operator gave it up.</summary>
    public void Excuse(long offset, string value)
    {
        MayDiverge = true;
        _excused.Add((offset, value));
        if (_seen.GetValueOrDefault(offset) == value)
        {
            _seen.Remove(offset);
        }

        if (IsAcknowledged(offset, value))
        {
            _acknowledged.Remove(offset);
        }
    }

    /// <summary>Somebody was given a record.</summary>
    public void OnRead(int brokerId, long offset, string value)
    {
        if (_excused.Contains((offset, value)))
        {
            return;
        }

        if (!_seen.TryAdd(offset, value) && _seen[offset] != value)
        {
            throw new SimulationFailure(
                $"{partition}: offset {offset} was {_seen[offset]} to a reader, and is {value} on broker {brokerId}");
        }

        AssertKept(offset, value, brokerId);
    }

    /// <summary>A producer was told that its records are on all in-sync replicas.</summary>
    public void OnAcknowledged(long baseOffset, IReadOnlyList<string> values)
    {
        for (var i = 0; i < values.Count; i++)
        {
            var offset = baseOffset + i;
            if (_excused.Contains((offset, values[i])))
            {
                continue;
            }

            if (_acknowledged.TryGetValue(offset, out var before) && before != values[i])
            {
                throw new SimulationFailure(
                    $"{partition}: offset {offset} was acknowledged as {before}, and again as {values[i]}");
            }

            _acknowledged[offset] = values[i];
            if (_seen.TryGetValue(offset, out var seen))
            {
                AssertKept(offset, seen, brokerId: null);
            }
        }
    }

    /// <summary>A producer was told that the leader has a record.</summary>
    public void OnAcknowledgedAlone(long nowMs, string value) => _loneAcks.Add((nowMs, value));

    /// <summary>At the end: all that a leader has.</summary>
    public void CheckAll(int brokerId, IReadOnlyList<(long Offset, string Value)> records)
    {
        var offsets = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (var (offset, value) in records)
        {
            OnRead(brokerId, offset, value);
            if (!offsets.TryAdd(value, offset))
            {
                throw new SimulationFailure(
                    $"{partition}: {value} was written once and is there twice, at {offsets[value]} and {offset}");
            }
        }

        foreach (var (offset, value) in _acknowledged)
        {
            if (offsets.GetValueOrDefault(value, -1) != offset)
            {
                throw new SimulationFailure($"{partition}: {value} was acknowledged at offset {offset} and is gone");
            }
        }

        var lost = _loneAcks.FindAll(ack => !offsets.ContainsKey(ack.Value));
        if (lost.Count > 0 && lost[^1].AtMs - lost[0].AtMs is var lostForMs && lostForMs >= LoneAcksMsMax)
        {
            throw new SimulationFailure($"{partition}: {lost[0].Value} to {lost[^1].Value} were acknowledged with "
                + $"acks=1 within {lostForMs} ms and are gone; the bound is {LoneAcksMsMax} ms");
        }
    }

    private void AssertKept(long offset, string value, int? brokerId)
    {
        if (_acknowledged.TryGetValue(offset, out var acknowledged) && acknowledged != value)
        {
            throw new SimulationFailure(
                $"{partition}: offset {offset} was acknowledged as {acknowledged}, and a reader is given {value}"
                + (brokerId is { } id ? $" by broker {id}" : ""));
        }
    }
}
