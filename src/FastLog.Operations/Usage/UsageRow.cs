using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;

namespace FastLog.Operations.Usage;

/// <summary>What a row of usage stands for.</summary>
public enum UsageGrouping
{
    /// <summary>A topic.</summary>
    Topic,

    /// <summary>A partition.</summary>
    Partition,

    /// <summary>A user.</summary>
    User,

    /// <summary>A user's client id at one address.</summary>
    Client,
}

/// <summary>Which rows of usage come first.</summary>
public enum UsageOrder
{
    /// <summary>The most bytes in and out, without replication.</summary>
    Bytes,

    /// <summary>The most records in and out.</summary>
    Records,

    /// <summary>The most requests.</summary>
    Requests,

    /// <summary>The most errors.</summary>
    Errors,
}

/// <summary>Which usage is asked for.</summary>
/// <param name="By">What a row stands for.</param>
/// <param name="Sort">Which rows come first.</param>
/// <param name="Seconds">The rates cover so many seconds, and up to five more. At most 60.</param>
/// <param name="Topic">Only the traffic of this topic.</param>
/// <param name="User">Only the traffic of this user.</param>
/// <remarks>ASP.NET Core's generator of routes cannot compile a parameter of the type <c>string?</c> here.</remarks>
public sealed record UsageQuery(
    UsageGrouping By = UsageGrouping.Topic,
    UsageOrder Sort = UsageOrder.Bytes,
    int Seconds = 10,
    [AllowNull][property: AllowNull, MaybeNull] string Topic = null,
    [AllowNull][property: AllowNull, MaybeNull] string User = null);

/// <summary>The present load of a topic, a partition, a user or a client. A null rate is unknown.</summary>
public sealed record UsageRow
{
    /// <summary>The topic, in rows of topics and partitions.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Topic { get; init; }

    /// <summary>The partition, in rows of partitions.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Partition { get; init; }

    /// <summary>Such as User:alice. "(broker)" is the brokers' own work, and "(others)" stands for clients that a
    /// broker had no room to tell apart.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? User { get; init; }

    /// <summary>The client id, in rows of clients.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ClientId { get; init; }

    /// <summary>The client's address, in rows of clients.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Host { get; init; }

    /// <summary>Bytes of batches that were written.</summary>
    public double? BytesInPerSecond { get; init; }

    /// <summary>Records that were written.</summary>
    public double? RecordsInPerSecond { get; init; }

    /// <summary>Bytes of batches that consumers and share groups were sent.</summary>
    public double? BytesOutPerSecond { get; init; }

    /// <summary>The offsets that those batches cover. Compacted records and transaction markers count too.</summary>
    public double? RecordsOutPerSecond { get; init; }

    /// <summary>Bytes of batches that followers were sent.</summary>
    public double? ReplicationBytesPerSecond { get; init; }

    /// <summary>Of a user or a client: all requests. Of a topic, also with a user or a client: the writes and reads
    /// that carried records, once for each partition.</summary>
    public double? RequestsPerSecond { get; init; }

    /// <summary>Errors, one for each partition that a request names, without those that clients deal with by
    /// themselves. Null also where it would be 0, but a broker is too old to count errors.</summary>
    public double? ErrorsPerSecond { get; init; }

    /// <summary>When it last wrote or was written; null if no broker knows of that. Brokers remember this of topics
    /// for good, of users and clients for up to an hour, and of partitions only within the rates' time.</summary>
    public long? LastWrittenMs { get; init; }

    /// <summary>The same for reads that returned records.</summary>
    public long? LastReadMs { get; init; }

    /// <summary>A broker that could add to this row is unknown, so rates may be higher and times later.</summary>
    public bool IsPartial { get; init; }
}
