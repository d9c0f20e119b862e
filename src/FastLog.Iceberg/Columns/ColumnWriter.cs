using FastLog.Iceberg.Format;
using FastLog.Records;

namespace FastLog.Iceberg.Columns;

/// <summary>Writes one field of a table's schema.</summary>
/// <remarks>
/// Parquet stores only leaves. An entry's definition level says how much of the path to its leaf is present, and its
/// repetition level says in which list on that path it starts a new element; 0 starts a row.
/// </remarks>
public abstract class ColumnWriter
{
    // An estimate for a writer's own objects, which are most of a wide buffer with few rows.
    private const int OverheadBytes = 256;

    protected ColumnWriter(Field field, GroupWriter? parent, BufferUsage usage)
    {
        var repeats = parent is RepeatedWriter ? 1 : 0;
        Field = field;
        Parent = parent;
        Definition = checked((byte)((parent?.Definition ?? 0) + repeats + (field.IsRequired ? 0 : 1)));
        Repetition = (parent?.Repetition ?? 0) + repeats;
        usage.CapacityBytes += OverheadBytes;
    }

    public Field Field { get; }

    public GroupWriter? Parent { get; }

    /// <summary>The definition level from which this field is not null.</summary>
    public int Definition { get; }

    /// <summary>The number of lists and maps around this field.</summary>
    public int Repetition { get; }

    /// <summary>Whether the field was begun or written in the current struct or element.</summary>
    public bool IsWritten { get; private set; }

    private string Path => Parent?.Parent is null ? Field.Name : $"{Parent.Path}.{Field.Name}";

    /// <summary>Ends the field with its struct or element. If it was not written, it is null at these levels.</summary>
    public void Complete(int definition, int repetition)
    {
        if (IsWritten)
        {
            End();
            IsWritten = false;
        }
        else if (Field.IsRequired)
        {
            throw Misfit("needs a value");
        }
        else
        {
            AddNull(definition, repetition);
        }
    }

    /// <summary>Closes a struct, list or map, with all that is still open inside it.</summary>
    public virtual void End()
    {
    }

    public virtual void Rollback() => IsWritten = false;

    public InvalidDataException Misfit(string reason) => new($"The column '{Path}' {reason}.");

    protected abstract void AddNull(int definition, int repetition);

    /// <summary>Starts the field's value, and returns the repetition level of its first entry.</summary>
    protected int StartValue()
    {
        Invariant.Check(Parent is null || Parent.TakesChildren, "a field is written inside its struct or element");
        if (IsWritten)
        {
            throw Misfit("has two values");
        }

        IsWritten = true;
        return Parent?.ChildRepetition ?? 0;
    }
}
