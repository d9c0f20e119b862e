using FastLog.Coordination.Share;
using static FastLog.Coordination.Tests.Simulation.SimulationFailure;

namespace FastLog.Coordination.Tests.Share;

/// <summary>
/// Judges a history by what workers and the dead letter topic saw, record by record. Locks and back-offs bind the
/// leader that began them; what a leader confirmed binds all later ones too.
/// </summary>
internal sealed class DeliveryCheck(MemoryShareLog log, DeliveryRules rules, ManualClock time)
{
    private readonly Dictionary<(int Leader, long Offset), Delivery> _last = [];
    private readonly List<(int Leader, long Offset, AcknowledgeType Type, int Count)> _confirmed = [];
    private readonly HashSet<long> _accepted = [];
    private readonly HashSet<long> _givenUp = [];
    private readonly HashSet<long> _deadLetters = [];

    public void OnDelivered(int leader, string member, long offset, int count)
    {
        var batch = log.Find(offset)!.Value;
        Unless(batch.IsDeliverable && batch.FirstOffset <= offset, () => $"{offset} is no record");
        Unless(time.NowMs >= batch.TimestampMs + rules.DelayMs, () => $"{offset} came before its delay ended");
        Unless(count <= rules.DeliveriesMax, () => $"{offset} had too many tries");
        if (_last.TryGetValue((leader, offset), out var before))
        {
            var pauseMs = Math.Min(rules.BackoffMs * Math.Pow(2, before.Count - 1), rules.BackoffMsMax);
            Unless(time.NowMs >= before.UntilMs, () => $"{offset} is held twice");
            Unless(time.NowMs >= before.UntilMs + pauseMs, () => $"{offset} came before its back-off ended");
            Unless(count == before.Count + 1, () => $"{offset} has a wrong delivery count");
        }

        foreach (var said in _confirmed.Where(said => said.Offset == offset && said.Leader <= leader))
        {
            Unless(said.Type == AcknowledgeType.Release, () => $"{offset} came back after {said.Type}");
            Unless(count > said.Count, () => $"{offset} has a wrong delivery count");
        }

        _last[(leader, offset)] = new Delivery(member, count, time.NowMs + rules.LockDurationMs);
        if (count == rules.DeliveriesMax)
        {
            _givenUp.Add(offset);
        }
    }

    /// <summary>A leader took or refused an acknowledgement.</summary>
    /// <returns>To be called when the worker is told that it is stored.</returns>
    public Action OnSaid(int leader, string member, long offset, AcknowledgeType type, bool isTaken)
    {
        var held = _last[(leader, offset)];
        var holds = held.Member == member && time.NowMs < held.UntilMs;
        Unless(holds == isTaken, () => $"{type} of {offset} by {member}: holds it {holds}, taken {isTaken}");
        if (isTaken)
        {
            held.UntilMs = time.NowMs + (type == AcknowledgeType.Renew ? rules.LockDurationMs : 0);
            (type == AcknowledgeType.Accept ? _accepted : type == AcknowledgeType.Reject ? _givenUp : [])
                .Add(offset);
        }

        return type == AcknowledgeType.Renew ? () => { } : () => _confirmed.Add((leader, offset, type, held.Count));
    }

    /// <summary>
    /// A leader took an acknowledgement for a record below its start offset. The record must be finished, and once the
    /// worker is answered it must never come back.
    /// </summary>
    /// <returns>To be called when the worker is answered.</returns>
    public Action OnSaidLate(int leader, long offset)
    {
        Unless(_accepted.Contains(offset) || _givenUp.Contains(offset), () => $"{offset} is lost");
        return () => _confirmed.Add((leader, offset, AcknowledgeType.Accept, 0));
    }

    public void OnDisconnected(string member)
    {
        foreach (var held in _last.Values.Where(held => held.Member == member))
        {
            held.UntilMs = Math.Min(held.UntilMs, time.NowMs);
        }
    }

    public void OnDeadLetter(long offset)
    {
        Unless(_givenUp.Contains(offset), () => $"{offset} is a dead letter without a reason");
        _deadLetters.Add(offset);
    }

    public void OnEnd()
    {
        var putAside = rules.HasDeadLetters ? _deadLetters : _givenUp;
        foreach (var batch in log.Batches.Where(batch => batch.IsDeliverable))
        {
            for (var offset = batch.FirstOffset; offset <= batch.LastOffset; offset++)
            {
                Unless(_accepted.Contains(offset) || putAside.Contains(offset), () => $"{offset} is lost");
            }
        }
    }

    private sealed record Delivery(string Member, int Count, long UntilMs)
    {
        public long UntilMs { get; set; } = UntilMs;
    }
}
