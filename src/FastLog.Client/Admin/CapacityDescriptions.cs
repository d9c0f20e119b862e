namespace FastLog.Client;

/// <summary>What limits a broker, and how much more of the same traffic it could take. Null means unknown.</summary>
/// <param name="BrokerId">The broker.</param>
/// <param name="Summary">The verdict in words, or why there is none.</param>
public sealed record BrokerCapacity(int BrokerId, string Summary)
{
    /// <summary>The time that the figures cover; 0 if there are none.</summary>
    public double Seconds { get; init; }

    /// <summary>The kind of the resource that is nearest to a known limit.</summary>
    public string? Nearest { get; init; }

    /// <summary>The bytes of records that the broker appends, as a leader and as a follower.</summary>
    public double? BytesPerSecond { get; init; }

    /// <summary>The estimate of the most that it could append.</summary>
    public double? PeakBytesPerSecond { get; init; }

    /// <summary>Its disks, cores and stages.</summary>
    public IReadOnlyList<ResourceUse> Resources { get; init; } = [];

    /// <summary>The topics that cost most, of those that the user may describe.</summary>
    public IReadOnlyList<TrafficCost> Topics { get; init; } = [];

    /// <summary>The connected clients that cost most. Other brokers count as clients.</summary>
    public IReadOnlyList<TrafficCost> Clients { get; init; } = [];

    /// <summary>What would help.</summary>
    public IReadOnlyList<string> Advice { get; init; } = [];
}

/// <summary>Something that can limit a broker. Null means unknown.</summary>
/// <param name="Kind">disk-bytes, disk-iops, disk, cores, commit-path, socket-threads, replication, journal-step or
/// segment-step.</param>
/// <param name="Device">The disk's device, or its directory if the device is unknown; the log directory of a step; null
/// for other kinds.</param>
/// <param name="Busy">The share that is in use now, from 0 to 1.</param>
/// <param name="Load">The present traffic as an estimated share of the most that this resource allows.</param>
/// <param name="Detail">The measured figures, in words.</param>
public sealed record ResourceUse(string Kind, string? Device, double? Busy, double? Load, string Detail);

/// <summary>What a topic or a client costs a broker.</summary>
/// <param name="Name">The topic; or the client's id, user and host.</param>
/// <param name="Share">Its estimated share of the processor time of all topics, or of all clients.</param>
/// <param name="ReceivedBytesPerSecond">The bytes of the batches that the broker received.</param>
/// <param name="SentBytesPerSecond">The bytes that the broker sent.</param>
/// <param name="BatchesPerSecond">The batches that the broker received.</param>
/// <param name="RequestsPerSecond">The requests of a client; null for a topic.</param>
/// <param name="Advice">What would make it cheaper; null if nothing stands out.</param>
public sealed record TrafficCost(
    string Name,
    double Share,
    double ReceivedBytesPerSecond,
    double SentBytesPerSecond,
    double BatchesPerSecond,
    double? RequestsPerSecond,
    string? Advice)
{
    /// <summary>The mean size of a batch; null without batches.</summary>
    public double? BatchBytes => BatchesPerSecond > 0 ? ReceivedBytesPerSecond / BatchesPerSecond : null;
}
