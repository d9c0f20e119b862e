using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Rows;
using FastLog.Iceberg.Upkeep;
using FastLog.Records;

namespace FastLog.Iceberg.Writing;

/// <summary>
/// Turns records into rows and commits them, without knowing where they come from. Its one caller feeds each partition
/// from the position in <see cref="Advance"/>, which any asynchronous call may move. A call that fails with an
/// <see cref="IOException"/> or the registry's exception may be repeated.
/// </summary>
internal sealed class TableAppender
{
    // A slow store must take all files of a commit before the first is too old.
    private const int FilesMax = 1_024;

    // The outbox is a property, and catalogs limit its size.
    private const int RejectedFilesMax = 32;

    private readonly TableContext _context;
    private readonly RecordBinder _binder;
    private PendingRows _rows;
    private PendingRows _rejected;
    private long _fetchesCount;

    public TableAppender(TableContext context, TablePair tables)
    {
        (_context, Tables, Memory) = (context, tables, new MemoryShare(context.Memory, context.Definition.Name));
        (_rows, _rejected) = (NewRows(), NewRejected());
        var main = tables.Main.WithoutSnapshots();
        _binder = new RecordBinder(
            context.Definition, main, context.Lake.Limits.IsLowerCase, context.Registry, context.Time);
        Advance = new Advance(tables.Progress);
        UpdateShare();
    }

    public TablePair Tables { get; }

    public Advance Advance { get; private set; }

    /// <summary>Whether files would get too old to be committed if they waited much longer.</summary>
    public bool HasAgingFiles =>
        _rows.FilesAge > TableUpkeep.UncommittedAgeMax / 2 || _rejected.FilesAge > TableUpkeep.UncommittedAgeMax / 2;

    public long HeldBytes => _rows.HeldBytes + _rejected.HeldBytes;

    private MemoryShare Memory { get; }

    private bool HoldsTooMuch => HeldBytes > Memory.BuffersBytes;

    private bool HasTooManyFiles => _rows.FilesCount >= FilesMax || _rejected.FilesCount >= RejectedFilesMax;

    /// <summary>Says that the next records may be newer than what the registry last answered.</summary>
    public void BeginFetch() => _fetchesCount++;

    /// <summary>Adds a row to one of the tables. False if <see cref="PrepareAsync"/> must come first.</summary>
    public bool TryAppend(int partition, int leaderEpoch, in RecordView record)
    {
        Invariant.Check(record.Offset >= Advance.PositionOf(partition).Offset, "no record is appended twice");
        if (Memory.IsOutdated(HeldBytes))
        {
            UpdateShare();
        }

        if (HoldsTooMuch || HasTooManyFiles || Math.Max(_rows.LargestBytes, _rejected.LargestBytes) > Memory.FileBytes)
        {
            return false;
        }

        if (!_binder.TryBind(record, out var binding))
        {
            return false;
        }

        if ((binding.Reason ?? _rows.Add(partition, record, binding)) is { } reason)
        {
            if (_binder.TryUnbind(record, _fetchesCount))
            {
                return false;
            }

            _rejected.AddRejected(partition, record, reason);
            Advance.Rejected++;
        }
        else
        {
            Advance.Rows++;
        }

        Advance.Reached[partition] = new Position(record.Offset + 1, leaderEpoch);
        return true;
    }

    /// <inheritdoc cref="IPartBinder.IsUnsure"/>
    public bool IsUnsure() => _binder.IsUnsure;

    /// <inheritdoc cref="IPartBinder.LookAhead"/>
    public bool LookAhead(in RecordView record) => _binder.LookAhead(record);

    /// <summary>Frees memory, or gives the record that was refused its columns.</summary>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        await KeepToShareAsync(cancellationToken);
        if (HasTooManyFiles)
        {
            await CommitAsync(cancellationToken);
        }

        await _binder.PrepareAsync(decide => EvolveAsync(decide, cancellationToken), cancellationToken);
    }

    /// <summary>Turns buffers into files if they are full, or other tables need the memory. Moves no position.
    /// </summary>
    public async Task KeepToShareAsync(CancellationToken cancellationToken)
    {
        UpdateShare();
        await _rows.FlushAsync(Memory.FileBytes, cancellationToken);
        await _rejected.FlushAsync(Memory.FileBytes, cancellationToken);
        if (HoldsTooMuch)
        {
            // Freeing more than is needed keeps scattered timestamps from interrupting at every record.
            await _rejected.ShrinkAsync(Memory.BuffersBytes / 4, cancellationToken);
            await _rows.ShrinkAsync((Memory.BuffersBytes * 3 / 4) - _rejected.HeldBytes, cancellationToken);
            UpdateShare();
        }
    }

    /// <summary>Commits all rows, or discards them if the table has moved. Then positions are the table's.</summary>
    public async Task CommitAsync(CancellationToken cancellationToken)
    {
        foreach (var pending in new[] { _rows, _rejected })
        {
            pending.ReleaseEmpty();
            await pending.FlushAsync(bytesMin: 0, cancellationToken);
        }

        if (await Tables.CommitAsync(Advance, _rows, _rejected, cancellationToken))
        {
            _context.Metrics.CountCommit(_context.Definition.Name, Advance);
        }

        Restart();
    }

    private async Task<string?> EvolveAsync(Func<TableMetadata, Evolution> decide, CancellationToken cancellationToken)
    {
        await CommitAsync(cancellationToken);
        var refusal = await Tables.EvolveAsync(decide, cancellationToken);
        Restart();
        return refusal;
    }

    private void UpdateShare() => Memory.Update(HeldBytes, _rows.HeldBytesMin);

    private void Restart()
    {
        Advance = new Advance(Tables.Progress);
        _rows.ForgetFiles();
        _rejected.ForgetFiles();
        if (!_rows.Fit(Tables.Main))
        {
            _rows = NewRows();
            _binder.Follow(Tables.Main.WithoutSnapshots());
        }

        if (!_rejected.Fit(Tables.Rejected))
        {
            _rejected = NewRejected();
        }

        UpdateShare();
    }

    private PendingRows NewRows() => NewPending(Tables.Main, _context.RowKind);

    private PendingRows NewRejected() => NewPending(Tables.Rejected, RowKind.Rejected);

    private PendingRows NewPending(TableMetadata table, RowKind kind) =>
        new(table.WithoutSnapshots(), kind, Tables.Progress.TopicId, Memory, _context.Lake.Files, _context.Time);
}
