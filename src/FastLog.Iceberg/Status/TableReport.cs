using FastLog.Iceberg.State;

namespace FastLog.Iceberg.Status;

public enum TableState
{
    Starting,
    Running,
    Paused,
    Failing,
    NoWriter,
}

/// <summary>How a table is doing, as the command line, health and the console show it.</summary>
public sealed record TableReport
{
    // Nothing closes a gap, so health would otherwise never recover.
    private const long GapReportedMs = 7 * TimeSpan.MillisecondsPerDay;

    /// <summary>With the options that are in force.</summary>
    public required TableDefinition Definition { get; init; }

    public TableState State { get; init; }

    /// <summary>In offsets; null if it is not known.</summary>
    public long? Lag { get; init; }

    public long Rows { get; init; }

    public long Rejected { get; init; }

    public long? LastCommitMs { get; init; }

    public string? Location { get; init; }

    public string? Error { get; init; }

    public IReadOnlyList<TableGap> Gaps { get; init; } = [];

    /// <summary>As sentences. The frequent ones are problems too.</summary>
    public IReadOnlyList<string> Misfits { get; init; } = [];

    public string? RetentionWarning { get; init; }

    public IReadOnlyList<string> Writers { get; init; } = [];

    /// <summary>What is wrong, as sentences without the table's name.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];

    /// <summary>The status that knows the latest commit.</summary>
    public static WriterStatus? Newest(IEnumerable<WriterStatus> statuses) =>
        statuses.MaxBy(status => status.Progress?.CommittedMs ?? 0);

    public static TableReport Of(
        TableDefinition definition, IReadOnlyList<WriterStatus> statuses, Backlog? backlog, long nowMs)
    {
        var newest = Newest(statuses);
        var live = statuses.Where(status => !definition.IsPaused && status.IsLiveAt(nowMs))
            .OrderBy(status => status.WriterId, StringComparer.Ordinal).ToList();
        var error = ErrorOf(live);
        var isNew = newest is null && nowMs - definition.CreatedMs < WriterStatus.HeartbeatMs;
        var state = definition.IsPaused ? TableState.Paused
            : live.Count == 0 && !isNew ? TableState.NoWriter
            : error is not null ? TableState.Failing
            : newest?.Progress is null ? TableState.Starting
            : TableState.Running;
        List<TableGap> gaps = [.. newest?.Progress?.Gaps ?? []];
        if (state != TableState.Running)
        {
            gaps.AddRange(backlog?.Deleted ?? []);
        }

        var standstill = state == TableState.NoWriter
            ? "no writer is running: see the brokers' health, or start 'fastlog table run'"
            : error;
        var grain = statuses.Select(status => status.Partitioning).FirstOrDefault(stored => stored is not null);
        var misfits = Newest(statuses.Where(status => status.Misfits is not null))?.Misfits ?? [];
        string?[] warnings =
        [
            backlog?.RetentionWarning,
            Rejections.WarningOf(newest?.Progress, definition.RejectedName),
            .. Status.Misfits.WarningsOf(misfits, nowMs),
            .. live.SelectMany(status => status.Warnings).Distinct(),
        ];
        return new TableReport
        {
            Definition = definition with { Partitioning = grain ?? definition.Partitioning },
            State = state,
            Lag = backlog?.Lag,
            Rows = newest?.Progress?.Rows ?? 0,
            Rejected = newest?.Progress?.Rejected ?? 0,
            LastCommitMs = newest?.Progress?.CommittedMs,
            Location = newest?.Location,
            Error = error,
            Gaps = gaps,
            Misfits = [.. misfits.Select(misfit => misfit.ToString())],
            RetentionWarning = backlog?.RetentionWarning,
            Writers = [.. live.Select(status => status.WriterId)],
            Problems = [.. ProblemsOf(standstill, gaps, warnings, nowMs)],
        };
    }

    public static List<TableGap> Recent(IEnumerable<TableGap> gaps, long nowMs) =>
        [.. gaps.Where(gap => nowMs - gap.FoundMs < GapReportedMs)];

    public static IEnumerable<string> ProblemsOf(
        string? error, IEnumerable<TableGap> gaps, IEnumerable<string?> warnings, long nowMs)
    {
        var gap = Recent(gaps, nowMs) switch
        {
            [] => null,
            [var only] => only.ToString(),
            [.., var last] => $"{last}, and there are other gaps",
        };
        return new[] { error, gap }.Concat(warnings).OfType<string>();
    }

    private static string? ErrorOf(List<WriterStatus> live)
    {
        if (live.Find(status => status.Error is not null) is { } failing)
        {
            return $"{failing.WriterId}: {failing.Error}";
        }

        var places = live.Where(status => status.Location is not null).DistinctBy(status => status.Location).ToList();
        return places is [var one, var other, ..]
            ? $"{one.WriterId} writes to {one.Location} and {other.WriterId} to {other.Location}, so each table lacks "
                + "partitions: give all writers the same catalog and namespace"
            : null;
    }
}
