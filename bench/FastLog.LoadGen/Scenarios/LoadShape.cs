using FastLog.Load.Replay;

namespace FastLog.LoadGen.Scenarios;

/// <summary>What clients do.</summary>
internal enum LoadType
{
    /// <summary>Nothing but what the scenario's script does.</summary>
    None,
    Produce,
    Consume,
    EndToEnd,
    CatchUp,

    /// <summary>Groups commit offsets; a commit counts as a record.</summary>
    Commits,

    /// <summary>Groups with members are at rest; a heartbeat counts as a record.</summary>
    Groups,

    /// <summary>Records are stored in transactions; latencies are those of commits.</summary>
    Transactions,

    /// <summary>Clients connect and leave again; a connection counts as a record.</summary>
    Connections,

    /// <summary>Workers take the records of a full queue and acknowledge them.</summary>
    Queue,

    /// <summary>Produce or fetch requests are encoded once and sent again and again.</summary>
    Replay,

    /// <summary>Replayed produces at a fixed rate, with readers at the tail.</summary>
    Paced,

    /// <summary>A few records from a producer that retries, while nodes end.</summary>
    Trickle,

    /// <summary>A producer and a consumer of a foreign client, with its defaults.</summary>
    Application,
}

/// <summary>When peers sync.</summary>
internal enum PeerSync
{
    LikeFastLog,
    Never,

    /// <summary>As their own configuration says: Kafka never, another FastLog always.</summary>
    Defaults,

    /// <summary>Every broker runs with its defaults, and a peer also with flush.messages=1.</summary>
    Both,
}

/// <summary>The requests of real clients: records in a full batch, and batches in a full request.</summary>
internal sealed record Traffic(int BatchRecords, int RequestBatches);

/// <summary>The load of a scenario. Sizes are in bytes; counts are those of a full run.</summary>
internal sealed record LoadShape(LoadType Type, long RecordsCount = 0)
{
    /// <summary>The size at which the own generator sends a batch.</summary>
    public const int BatchedBytes = 128 * 1024;

    public int PartitionsCount { get; init; } = 1;

    public int RecordSizeBytes { get; init; } = 100;

    /// <summary>Whether the topic's flush.messages is 1; else it is the largest number, which never syncs.</summary>
    public bool IsFsync { get; init; } = true;

    public PeerSync PeerSync { get; init; }

    /// <summary>The requests of a replay; null for all other loads.</summary>
    public ReplaySettings? Replay { get; init; }

    /// <summary>The requests and readers of a production load; null for all others.</summary>
    public Traffic? Traffic { get; init; }

    /// <summary>Whether plain producers stop after a time, and their count of records is only a bound.</summary>
    public bool HasDuration { get; init; }

    /// <summary>Whether it runs for a time, and is held against the disk's sustained rate.</summary>
    public bool IsTimed => Replay is not null || Traffic is not null || HasDuration;

    /// <summary>Whether a broker is warmed up with this very load before its first run.</summary>
    public bool WarmsUpByItself => IsTimed && Type != LoadType.CatchUp;

    public bool WritesForATime => IsTimed && !IsReading;

    /// <summary>What the counts of records are divided by for a peer of the Kafka protocol.</summary>
    public int PeerRecordsDivisor { get; init; } = 1;

    public string Acks { get; init; } = "all";

    public bool IsIdempotent { get; init; } = true;

    public long WarmupRecordsCount { get; init; } = RecordsCount / 5;

    /// <summary>Whether every record is a request of its own; else batches fill up.</summary>
    public bool IsRecordPerRequest { get; init; }

    public int LingerMs { get; init; } = 5;

    /// <summary>Requests of one connection that are on their way at once.</summary>
    public int InFlightMax { get; init; } = 5;

    /// <summary>Producers of the own generator, each with a connection of its own.</summary>
    public int ProducersCount { get; init; } = 1;

    /// <summary>Records a second of an open loop; null for a closed one.</summary>
    public int? Rate { get; init; }

    /// <summary>Whether an application waits for the answer to each record.</summary>
    public bool IsWaiting { get; init; }

    /// <summary>Records in each transaction of an application; null without transactions.</summary>
    public int? TransactionRecordsCount { get; init; }

    /// <summary>What an application's producer is told in place of its defaults, each as KEY=VALUE.</summary>
    public IReadOnlyList<string> ProducerProperties { get; init; } = [];

    /// <summary>The same for its consumer.</summary>
    public IReadOnlyList<string> ConsumerProperties { get; init; } = [];

    /// <summary>MB/s of a paced load.</summary>
    public double? Offered { get; init; }

    /// <summary>Workers of a queue.</summary>
    public int MembersPerGroup { get; init; }

    /// <summary>Records that a worker of a queue takes and acknowledges at once.</summary>
    public int AcknowledgedRecordsMax { get; init; }

    /// <summary>Options of the own generator that nothing else has to know, separated by spaces.</summary>
    public string Options { get; init; } = "";

    /// <summary>Whether librdkafka's program can do the same.</summary>
    public bool IsForRdkafka { get; init; }

    /// <summary>Whether what it counts are records.</summary>
    public bool HasRecords => !IsOfGroups && Type is not (LoadType.None or LoadType.Trickle or LoadType.Connections);

    /// <summary>Whether it is about groups.</summary>
    public bool IsOfGroups => Type is LoadType.Commits or LoadType.Groups;

    /// <summary>Whether it reads a topic that was filled before.</summary>
    public bool IsReading => Type == LoadType.Consume || Replay?.FetchBytesMax is not null;

    /// <summary>Whether disk and network are probed with messages of its sizes.</summary>
    public bool HasLimits => HasRecords && !IsTimed && Type is not (LoadType.Paced or LoadType.Queue);

    /// <summary>How many writes can be waiting for one sync.</summary>
    public int WritesPerSync => InFlightMax * ProducersCount;
}
