using FastLog.Load.Payloads;
using FastLog.Records;

namespace FastLog.Load.Replay;

/// <summary>Which requests a <see cref="ReplayLoad"/> sends, and on how many connections.</summary>
internal sealed record ReplaySettings
{
    /// <summary>Connections over all leaders. Each leader gets at least one.</summary>
    public int ConnectionsCount { get; init; } = 4;

    /// <summary>Unanswered requests of one connection.</summary>
    public int InFlightMax { get; init; } = 5;

    /// <summary>The most bytes that a fetch asks for; null to produce.</summary>
    public int? FetchBytesMax { get; init; }

    /// <summary>The most partitions in a produce request. Each gets one batch.</summary>
    public int RequestPartitionsMax { get; init; } = 1;

    /// <summary>Whether each connection is an idempotent producer.</summary>
    public bool IsIdempotent { get; init; }

    /// <summary>Sets of readers at the tail, each of which reads every record that is produced.</summary>
    public int GroupsCount { get; init; }

    /// <summary>Records in a batch.</summary>
    public int BatchRecords { get; init; } = 140;

    /// <summary>The size of each value.</summary>
    public int RecordSizeBytes { get; init; } = 100;

    /// <summary>What values are made of.</summary>
    public PayloadKind Payload { get; init; } = PayloadKind.Random;

    /// <summary>How the batch is compressed.</summary>
    public CompressionType Compression { get; init; } = CompressionType.None;
}
