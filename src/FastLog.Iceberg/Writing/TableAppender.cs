using System.Text;
using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Upkeep;
using FastLog.Iceberg.Values;
using FastLog.Records;
using FastLog.Schemas;

namespace FastLog.Iceberg.Writing;

/// <summary>
/// Turns records into rows and commits them, without knowing where they come from. Its one caller feeds each partition
/// from the position in <see cref="Advance"/>, which any asynchronous call may move. A call that fails with an
/// <see cref="IOException"/> or the registry's exception may be repeated.
/// </summary>
internal sealed class TableAppender
{
    private const int BindingsMax = 256;

    // A slow store must take all files of a commit before the first is too old.
    private const int FilesMax = 1_024;

    // The outbox is a property, and catalogs limit its size.
    private const int RejectedFilesMax = 32;

    private static readonly byte[] IdHeaderKey = Encoding.UTF8.GetBytes(WireFormat.ValueHeader);

    private readonly TableContext _context;
    private readonly Dictionary<ValueShape, Binding> _bindings = [];
    private PendingRows _rows;
    private PendingRows _rejected;
    private (byte[] Value, byte[] IdHeader)? _unbound;

    public TableAppender(TableContext context, TablePair tables)
    {
        (_context, Tables) = (context, tables);
        (_rows, _rejected) = (NewRows(), NewRejected());
        Advance = new Advance(tables.Progress);
    }

    public TablePair Tables { get; }

    public Advance Advance { get; private set; }

    /// <summary>Whether files would get too old to be committed if they waited much longer.</summary>
    public bool HasAgingFiles =>
        _rows.FilesAge > TableUpkeep.UncommittedAgeMax / 2 || _rejected.FilesAge > TableUpkeep.UncommittedAgeMax / 2;

    private MemoryShare Memory => _context.Memory;

    private bool HoldsTooMuch => _rows.HeldBytes + _rejected.HeldBytes > Memory.BuffersBytes;

    private bool HasTooManyFiles => _rows.FilesCount >= FilesMax || _rejected.FilesCount >= RejectedFilesMax
        || _rows.MetricsBytes > Memory.MetricsBytes;

    /// <summary>Adds a row to one of the tables. False if <see cref="PrepareAsync"/> must come first.</summary>
    public bool TryAppend(int partition, int leaderEpoch, in RecordView record)
    {
        Invariant.Check(record.Offset >= Advance.PositionOf(partition).Offset, "no record is appended twice");
        if (HoldsTooMuch || HasTooManyFiles || Math.Max(_rows.LargestBytes, _rejected.LargestBytes) > Memory.FileBytes)
        {
            return false;
        }

        Binding binding = default;
        var idHeader = IdHeaderOf(record);
        if (_context.Schemas is { } schemas && !record.ValueIsNull
            && !(schemas.Find(record.Value, idHeader) is { } shape && TryBind(shape, out binding)))
        {
            _unbound = (record.Value.ToArray(), idHeader.ToArray());
            return false;
        }

        if ((binding.Reason ?? _rows.Add(partition, record, binding.Decoder, idHeader)) is { } reason)
        {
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

    /// <summary>Frees memory, or finds the schema of the record that was refused and gives it its columns.</summary>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        await _rows.FlushAsync(Memory.FileBytes, cancellationToken);
        await _rejected.FlushAsync(Memory.FileBytes, cancellationToken);
        if (HoldsTooMuch)
        {
            // Freeing more than is needed keeps scattered timestamps from interrupting at every record.
            await _rejected.ShrinkAsync(Memory.BuffersBytes / 4, cancellationToken);
            await _rows.ShrinkAsync((Memory.BuffersBytes * 3 / 4) - _rejected.HeldBytes, cancellationToken);
        }

        if (HasTooManyFiles)
        {
            await CommitAsync(cancellationToken);
        }

        if (_unbound is var (value, idHeader))
        {
            await BindAsync(await _context.Schemas!.FindAsync(value, idHeader, cancellationToken), cancellationToken);
            _unbound = null;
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

    private static ReadOnlySpan<byte> IdHeaderOf(scoped in RecordView record)
    {
        ReadOnlySpan<byte> last = default;
        foreach (var header in record.Headers)
        {
            if (header.Key.SequenceEqual(IdHeaderKey))
            {
                last = header.Value;
            }
        }

        return last;
    }

    /// <summary>False if the table lacks columns for the shape.</summary>
    private bool TryBind(ValueShape shape, out Binding binding)
    {
        if (shape.Reason is not null)
        {
            binding = new Binding(null, shape.Reason);
            return true;
        }

        if (_bindings.TryGetValue(shape, out binding))
        {
            return true;
        }

        var table = Tables.Main;
        var evolution = SchemaEvolution.Evolve(table.Schema, table.LastColumnId, shape.Columns);
        if (evolution is Evolution.Changed || !_rows.Fit(table))
        {
            return false;
        }

        binding = evolution is Evolution.Refused refused
            ? new Binding(null, refused.Reason)
            : new Binding(shape.Bind(table.Schema), null);
        Remember(shape, binding);
        return true;
    }

    private void Remember(ValueShape shape, Binding binding)
    {
        if (_bindings.Count >= BindingsMax)
        {
            _bindings.Clear();
        }

        _bindings[shape] = binding;
    }

    private async Task BindAsync(ValueShape shape, CancellationToken cancellationToken)
    {
        if (TryBind(shape, out _))
        {
            return;
        }

        await CommitAsync(cancellationToken);
        try
        {
            await Tables.EvolveAsync(shape.Columns, cancellationToken);
            Restart();
        }
        catch (CommitRefusedException e)
        {
            Restart();
            Remember(shape, new Binding(null, $"The catalog refuses the columns of this schema. {e.Message}"));
        }

        if (!TryBind(shape, out _))
        {
            throw new IOException("the catalog has not kept the columns that a record's schema needs");
        }
    }

    private void Restart()
    {
        Advance = new Advance(Tables.Progress);
        _rows.ForgetFiles();
        _rejected.ForgetFiles();
        if (!_rows.Fit(Tables.Main))
        {
            _rows = NewRows();
            _bindings.Clear();
        }

        if (!_rejected.Fit(Tables.Rejected))
        {
            _rejected = NewRejected();
        }
    }

    private PendingRows NewRows() =>
        new(Tables.Main, _context.RowKind, Tables.Progress.TopicId, _context.Lake.Files, _context.Time);

    private PendingRows NewRejected() =>
        new(Tables.Rejected, RowKind.Rejected, Tables.Progress.TopicId, _context.Lake.Files, _context.Time);

    private readonly record struct Binding(ValueDecoder? Decoder, string? Reason);
}
