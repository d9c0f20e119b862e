using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Rows;
using FastLog.Iceberg.Snapshots;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Status;
using FastLog.Iceberg.Upkeep;
using FastLog.Records;

namespace FastLog.Iceberg.Writing;

/// <summary>
/// A table and that of its rejected records, as last seen in the catalog, and all commits to them. Each call decides
/// from what the catalog has now, so it may be repeated after any failure, also when a commit's outcome is unknown.
/// </summary>
internal sealed class TablePair
{
    private const int AttemptsMax = 16;

    private readonly TableContext _context;
    private readonly SnapshotWriter _snapshots;
    private (Advance Advance, long SnapshotId)? _lastAttempt;

    private TablePair(TableContext context, TableMetadata main, TableMetadata rejected, TableProgress source)
    {
        (_context, Main, Rejected, Progress) = (context, main, rejected, source);
        _snapshots = new SnapshotWriter(context.Lake.Files, context.Time);
    }

    public TableMetadata Main { get; private set; }

    /// <summary>Written by spec 0 while that exists, whatever its owner has made the default.</summary>
    public TableMetadata Rejected
    {
        get;
        private set => field = value with
        {
            Partitioning = value.Partitionings.FirstOrDefault(spec => spec.SpecId == 0, value.Partitioning),
        };
    }

    public TableProgress Progress { get; private set; }

    private TableDefinition Definition => _context.Definition;

    private ICatalog Catalog => _context.Lake.Catalog;

    /// <summary>Creates the tables if need be, and makes them follow the topic.</summary>
    /// <param name="context">The table.</param>
    /// <param name="source">The topic as it is now, and where a new table starts in it.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="InvalidDataException">The name belongs to another table.</exception>
    public static async Task<TablePair> OpenAsync(
        TableContext context, TableProgress source, CancellationToken cancellationToken)
    {
        var (definition, catalog) = (context.Definition, context.Lake.Catalog);
        var main = await OpenOneAsync(definition.Name, context.RowKind);
        var pair = new TablePair(context, main, await OpenOneAsync(definition.RejectedName, RowKind.Rejected), source);
        await pair.UntilUncontestedAsync(() => pair.FollowAsync(source, cancellationToken));
        if (definition.Values == ValueMode.Schema && AddLabels(pair.Main) is Evolution.Changed)
        {
            // A table that cannot take them goes on without.
            await pair.EvolveAsync(AddLabels, cancellationToken);
        }

        return pair;

        static Evolution AddLabels(TableMetadata table) =>
            SchemaEvolution.Evolve(table.Schema, table.LastColumnId, Envelope.Labels);

        async Task<TableMetadata> OpenOneAsync(string name, RowKind kind)
        {
            var table = await catalog.LoadAsync(name, cancellationToken) ?? await catalog.CreateAsync(
                name, Envelope.TableOf(kind, definition.Topic, definition.Partitioning), cancellationToken);

            // Nothing may be committed to a table of other columns, or to one that another topic's ACLs protect.
            var stored = TableLayout.Of(table, definition.Topic);
            if (stored != TableLayout.Of(definition.Topic, kind.Keys, kind.Values, table.Partitioning.Grain))
            {
                throw new InvalidDataException($"a table of this name holds {stored}: choose another name");
            }

            _ = new Envelope(table, kind, source.TopicId);
            return table;
        }
    }

    /// <summary>Commits the files, if they continue the table. Otherwise it only catches up with the catalog.</summary>
    /// <returns>Whether they are known to be in the table.</returns>
    public Task<bool> CommitAsync(
        Advance advance, PendingRows rows, PendingRows rejected, CancellationToken cancellationToken) =>
        UntilUncontestedAsync(async () =>
        {
            Take(await LoadAsync(Definition.Name, cancellationToken));
            await DeliverOutboxAsync(cancellationToken);

            // Loading also shows when the second table's metadata has shrunk.
            if (rejected.Files.Count > 0 || _context.Lake.Limits.IsNear(Rejected.SizeBytes))
            {
                Rejected = await LoadAsync(Definition.RejectedName, cancellationToken);
            }

            if (advance.Reached.Count > 0)
            {
                _context.Lake.Limits.RequireRoom(Definition.Name, Main.SizeBytes);
                _context.Lake.Limits.RequireRoom(Definition.RejectedName, Rejected.SizeBytes);
            }

            if (advance.Reached.Count == 0 || !IsUsable(rows, Main) || !IsUsable(rejected, Rejected)
                || advance.ApplyTo(Progress, _context.NowMs) is not { } next)
            {
                // A REST catalog's table has only its current snapshot, which may be another writer's by now.
                return _lastAttempt is { } last && last.Advance == advance
                    && Main.Snapshots.Any(one => one.Id == last.SnapshotId || one.ParentId == last.SnapshotId);
            }

            Invariant.Check(
                rows.Files.Sum(file => file.RecordCount) == advance.Rows
                && rejected.Files.Sum(file => file.RecordCount) == advance.Rejected,
                "a commit's files hold every record that it moves past");
            var change = await PrepareAsync(next, rows.Files, rejected.Files, cancellationToken);
            change = Misfits.AddTo(change, Main, rows.Misfits, _context.NowMs);
            _lastAttempt = (advance, change.AddedSnapshot!.Id);
            Take(await Catalog.CommitAsync(Definition.Name, change, cancellationToken));
            await DeliverOutboxAsync(cancellationToken);
            return true;
        });

    /// <summary>Gives the table the columns that a function of its newest version decides on.</summary>
    /// <returns>Null, or why the catalog does not allow them.</returns>
    public Task<string?> EvolveAsync(Func<TableMetadata, Evolution> decide, CancellationToken cancellationToken) =>
        UntilUncontestedAsync<string?>(async () =>
        {
            Take(await LoadAsync(Definition.Name, cancellationToken));
            if (decide(Main) is not Evolution.Changed changed)
            {
                return null;
            }

            var change = TableChange.Of(Main).WithSchema(Main, changed.Columns);
            try
            {
                Take(await Catalog.CommitAsync(Definition.Name, change, cancellationToken));
                return null;
            }
            catch (CommitRefusedException e)
            {
                // A rejection is final, so it must not come from a lost race that the catalog calls a bad request.
                return change.FindConflict(await LoadAsync(Definition.Name, cancellationToken)) is { } conflict
                    ? throw new CommitConflictException(conflict)
                    : e.Message;
            }
        });

    // Upkeep may take an older file for an orphan.
    private static bool IsUsable(PendingRows rows, TableMetadata table) =>
        rows.Files.Count == 0 || (rows.Fit(table) && rows.FilesAge < TableUpkeep.UncommittedAgeMax);

    /// <returns>Whether the table had to change.</returns>
    private async Task<bool> FollowAsync(TableProgress source, CancellationToken cancellationToken)
    {
        Main = await LoadAsync(Definition.Name, cancellationToken);
        var stored = TableProgress.Of(Main);
        Progress = stored?.Follow(source, Main, _context.NowMs) ?? source with { CommittedMs = _context.NowMs };
        await DeliverOutboxAsync(cancellationToken);
        if (ReferenceEquals(Progress, stored))
        {
            return false;
        }

        var change = await PrepareAsync(Progress, [], [], cancellationToken);
        change = stored?.KeepIn(change, Progress) ?? change;
        Take(await Catalog.CommitAsync(Definition.Name, change, cancellationToken));
        return true;
    }

    /// <summary>The change replaces the outbox of <see cref="Main"/>, which must have been delivered.</summary>
    private async Task<TableChange> PrepareAsync(
        TableProgress next,
        IReadOnlyList<DataFile> rows,
        IReadOnlyList<DataFile> rejected,
        CancellationToken cancellationToken)
    {
        var number = Main.LastSequenceNumber + 1;
        Dictionary<string, string> summary =
            new() { [TableProgress.Key] = (next with { SequenceNumber = number }).ToJson() };
        var change = await _snapshots.AppendAsync(Main, rows, summary, cancellationToken);
        var sameSchema = new TableRequirement.HasSchema(Main.Schema.Id);
        change = change with { Requirements = [.. change.Requirements.Union([sameSchema])] };
        Dictionary<string, string> properties = new(summary);
        if (rejected.Count > 0)
        {
            var outbox = new Outbox(Main.Uuid, Rejected.Uuid, number, rejected);
            properties[Outbox.Key] = outbox.ToJson(Rejected.Partitioning.SpecId);
        }
        else if (Main.Properties.ContainsKey(Outbox.Key))
        {
            change = change.WithoutProperties([Outbox.Key]);
        }

        return change.WithProperties(properties);
    }

    private async Task DeliverOutboxAsync(CancellationToken cancellationToken)
    {
        if (Outbox.Of(Main) is not { } outbox)
        {
            return;
        }

        Rejected = await LoadAsync(Definition.RejectedName, cancellationToken);
        if (outbox.IsPendingFor(Rejected))
        {
            var delivered = outbox.DeliveredProperty;
            var receiver = Rejected with { Partitioning = outbox.PartitioningIn(Rejected) };
            var change = await _snapshots.AppendAsync(receiver, outbox.Files, delivered, cancellationToken);
            Rejected =
                await Catalog.CommitAsync(Definition.RejectedName, change.WithProperties(delivered), cancellationToken);
        }
    }

    private async Task<TableMetadata> LoadAsync(string name, CancellationToken cancellationToken) =>
        await Catalog.LoadAsync(name, cancellationToken)
        ?? throw new InvalidDataException($"{name} was dropped from the catalog");

    private void Take(TableMetadata main)
    {
        if (main.Uuid != Main.Uuid || TableProgress.Of(main) is not { } progress
            || (progress.ClusterId, progress.TopicId) != (Progress.ClusterId, Progress.TopicId))
        {
            throw new InvalidDataException("the table or its topic was replaced");
        }

        (Main, Progress) = (main, progress);
    }

    /// <summary>A conflict means that another writer has got on, so the next attempt needs no pause.</summary>
    private async Task<T> UntilUncontestedAsync<T>(Func<Task<T>> attempt)
    {
        for (var attempts = 1; ; attempts++)
        {
            try
            {
                return await attempt();
            }
            catch (CommitConflictException) when (attempts < AttemptsMax)
            {
                _context.Metrics.CountConflict(Definition.Name);
            }
        }
    }
}
