using FastLog.Iceberg.Format;
using FastLog.Iceberg.Status;
using FastLog.Iceberg.Writing;

namespace FastLog.Iceberg.State;

/// <summary>What a worker last said of a table. Only reports read it: no commit depends on it.</summary>
public sealed record WriterStatus(string Table, string WriterId)
{
    public const long HeartbeatMs = 30_000;

    public long UpdatedMs { get; init; }

    public bool IsStopped { get; init; }

    public string? Location { get; init; }

    /// <summary>That of the whole table, so that a report needs neither catalog nor store.</summary>
    public TableProgress? Progress { get; init; }

    /// <summary>Those of the whole table. Null if they are not known.</summary>
    public IReadOnlyList<Misfit>? Misfits { get; init; }

    public string? Error { get; init; }

    /// <summary>That of the stored table, which its definition cannot change.</summary>
    /// <remarks>Only day or hour, since reports show it as a part of the definition, which has no others.</remarks>
    public TimeGrain? Partitioning { get; init; }

    /// <summary>What only a writer can see, and does not stop it yet.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    public bool IsLiveAt(long nowMs) => !IsStopped && nowMs - UpdatedMs < 3 * HeartbeatMs;
}
