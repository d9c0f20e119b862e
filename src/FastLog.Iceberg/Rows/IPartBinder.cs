using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Values;
using FastLog.Records;

namespace FastLog.Iceberg.Rows;

/// <summary>Changes a table as a function of its newest version decides, and has all binders follow it.</summary>
/// <returns>Null, or why the catalog refuses the change.</returns>
internal delegate Task<string?> EvolveTable(Func<TableMetadata, Evolution> decide);

/// <summary>How a key or value is written, or why it is rejected. The default writes no columns.</summary>
public readonly record struct Binding(ValueDecoder? Decoder, string? Reason = null, SchemaLabel? Label = null);

/// <summary>Finds the columns for the keys or for the values of a topic. One thread at a time may use it.</summary>
internal interface IPartBinder
{
    /// <summary>Whether the records shown to <see cref="LookAhead"/> are too few to choose a type well.</summary>
    bool IsUnsure => false;

    /// <summary>Forgets the decoders of the table's former schema.</summary>
    void Follow(TableMetadata table);

    /// <summary>False if <see cref="PrepareAsync"/> must come first. A binding holds until the next call.</summary>
    bool TryBind(in RecordView record, out Binding binding);

    /// <summary>Unbinds a record that does not fit, if its schema may have changed before this fetch.</summary>
    bool TryUnbind(in RecordView record, long fetch);

    /// <summary>Shows the unbound record, and then those after it. False if no more are of use.</summary>
    bool LookAhead(in RecordView record);

    /// <summary>Gets what the unbound record needs, if there is one. It may be repeated after a failure.</summary>
    Task PrepareAsync(EvolveTable evolveAsync, CancellationToken cancellationToken);
}
