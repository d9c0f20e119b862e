namespace FastLog.Coordination.Share;

/// <summary>How a share group's records are delivered.</summary>
/// <param name="LockDurationMs">How long a member holds a record.</param>
/// <param name="DeliveriesMax">How often a record is delivered before it is given up.</param>
/// <param name="UnfinishedMax">How many records of a partition may be delivered and not finished.</param>
public sealed record DeliveryRules(int LockDurationMs, int DeliveriesMax, int UnfinishedMax)
{
    /// <summary>How long after its timestamp a batch is first delivered; 0 for at once.</summary>
    public int DelayMs { get; init; }

    /// <summary>The pause after a record's first failed try; it doubles with each further one.</summary>
    public int BackoffMs { get; init; }

    /// <summary>Where the doubling ends.</summary>
    public int BackoffMsMax { get; init; }

    /// <summary>Whether records that are given up go to a dead letter topic before they are archived.</summary>
    public bool HasDeadLetters { get; init; }

    /// <summary>Whether batches halve with every try from half the tries on, as in Kafka 4.2.</summary>
    public bool HalvesBatches { get; init; }

    /// <summary>The rules for records that a patient member holds or has released; null if they are these.</summary>
    internal DeliveryRules? Patient { get; private init; }

    /// <summary>How many records of patient members may wait for a retry beyond <see cref="UnfinishedMax"/>.</summary>
    internal int WaitingMax { get; private init; }

    /// <summary>The pause after so many failed tries.</summary>
    public long BackoffMsAfter(int deliveryCount) => deliveryCount == 0
        ? 0
        : Math.Min((long)BackoffMs << Math.Min(deliveryCount - 1, 31), Math.Max(BackoffMs, BackoffMsMax));

    /// <summary>These rules, with other retries for the records of patient members.</summary>
    public DeliveryRules WithPatience(int deliveriesMax, int backoffMs, int backoffMsMax, int waitingMax) => this with
    {
        Patient = this with { DeliveriesMax = deliveriesMax, BackoffMs = backoffMs, BackoffMsMax = backoffMsMax },
        WaitingMax = waitingMax,
    };

    internal DeliveryRules For(bool isPatient) => isPatient ? Patient ?? this : this;
}
