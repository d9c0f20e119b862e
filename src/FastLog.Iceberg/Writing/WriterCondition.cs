using System.Collections.Concurrent;
using FastLog.Client;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Status;
using FastLog.Schemas.Rest;
using Microsoft.Extensions.Logging;

namespace FastLog.Iceberg.Writing;

/// <summary>The activities of a writer, which fail and recover independently; the gravest first.</summary>
internal enum WriterActivity
{
    Writing,
    Reading,
    Upkeep,
}

/// <summary>How a table's writer is doing, for its status, health and metrics. Thread-safe.</summary>
internal sealed class WriterCondition(TableContext context, ILogger logger)
{
    private const int ErrorCharsMax = 1_000;

    private static readonly RetryBackoff Backoff = new(FirstMs: 200, LongestMs: 30_000);

    private readonly ConcurrentDictionary<WriterActivity, string> _errors = new();
    private int _failures;
    private string? _partitioningWarning;

    public string Table => context.Definition.Name;

    public string? Location { get; private set; }

    public TimePartitioning? Partitioning { get; private set; }

    /// <summary>The size of the table's metadata in a REST catalog, or that of its rejected records if larger.
    /// </summary>
    public long MetadataBytes { get; private set; }

    /// <summary>That of the definition, or a longer one near the catalog's limit.</summary>
    public int CommitIntervalMs =>
        Math.Max(context.Definition.CommitIntervalMs, context.Lake.Limits.IntervalMsMinAt(MetadataBytes));

    public TableProgress? Progress { get; set; }

    /// <summary>Null until the table is open.</summary>
    public IReadOnlyList<Misfit>? Misfits { get; private set; }

    /// <summary>Those that the group has given this writer.</summary>
    public IReadOnlyCollection<TopicAndPartition> Partitions { get; set; } = [];

    public Backlog? Backlog { get; set; }

    public string? Error => _errors.ToArray().OrderBy(error => error.Key).FirstOrDefault().Value;

    public int GapsCount => TableReport.Recent(Progress?.Gaps ?? [], context.NowMs).Count;

    /// <summary>What a report cannot see without this writer.</summary>
    public IEnumerable<string> Warnings => new[]
    {
        // An error explains the lag better.
        _errors.ContainsKey(WriterActivity.Writing) || _errors.ContainsKey(WriterActivity.Reading)
            ? null
            : Backlog?.History.WarningFor(CommitIntervalMs),
        context.Lake.Limits.WarningAt(MetadataBytes),
        _partitioningWarning,
    }.OfType<string>();

    public IEnumerable<string> Problems => TableReport.ProblemsOf(
        Error,
        Progress?.Gaps ?? [],
        [Backlog?.RetentionWarning, Rejections.WarningOf(Progress, context.Definition.RejectedName), .. Warnings],
        context.NowMs).Concat(Status.Misfits.WarningsOf(Misfits ?? [], context.NowMs));

    public void See(TablePair tables)
    {
        _partitioningWarning = WarningOf(tables.Main, context.Definition.Partitioning);
        MetadataBytes = Math.Max(tables.Main.SizeBytes, tables.Rejected.SizeBytes);

        // Progress comes last, so that a status that counts rows also has their misfits.
        Misfits = Status.Misfits.Of(tables.Main);
        (Location, Partitioning, Progress) = (tables.Main.Location, tables.Main.Partitioning, tables.Progress);
    }

    public void Fail(WriterActivity activity, Exception failure)
    {
        var text = activity == WriterActivity.Upkeep ? $"upkeep fails: {failure.Message}"
            : failure is SchemaRegistryException { Status: > 0 } ? $"schema registry: {failure.Message}"
            : failure.Message;
        text = text[..Math.Min(text.Length, ErrorCharsMax)];
        context.Metrics.CountError(Table);
        if (_errors.GetValueOrDefault(activity) != text)
        {
            var isExpected =
                failure is IOException or InvalidDataException or KafkaException or SchemaRegistryException;
            logger.LogWarning(isExpected ? null : failure, "table {Table} will try again: {Error}", Table, text);
            _errors[activity] = text;
        }
    }

    /// <summary>Reports that writing has failed, and waits the longer the more often it has.</summary>
    public Task BackOffAsync(Exception failure, CancellationToken cancellationToken)
    {
        Fail(WriterActivity.Writing, failure);
        return Task.Delay(Backoff.After(++_failures), context.Time, cancellationToken);
    }

    public void Recover(WriterActivity activity)
    {
        if (activity == WriterActivity.Writing)
        {
            _failures = 0;
        }

        if (_errors.TryRemove(activity, out var text))
        {
            logger.LogInformation("table {Table} has recovered from: {Error}", Table, text);
        }
    }

    // A spec other than the first is the choice of the table's owner, which counts more than the definition.
    private static string? WarningOf(TableMetadata table, TimeGrain defined) => table.Partitioning switch
    {
        var used when used.SpecId != table.DefaultSpecId =>
            $"FastLog cannot write its default partition spec {table.DefaultSpecId}, and goes on by {used.Transform}: "
            + $"keep spec {used.SpecId}, or partition it {TimePartitioning.Writable}",
        { SpecId: 0 } first when first.Grain != defined =>
            $"the stored table stays partitioned by {first.Transform}: run 'table delete', and create it with "
            + $"--partition-by {first.Transform} or another --name",
        _ => null,
    };
}
