using FastLog.Iceberg.Format;
using FastLog.Records;

namespace FastLog.Iceberg.Columns;

/// <summary>Writes a list or a map.</summary>
internal abstract class RepeatedWriter(Field field, GroupWriter parent, BufferUsage usage)
    : GroupWriter(field, parent, usage)
{
    private bool _isOpen;

    public void Begin()
    {
        ChildRepetition = StartValue();
        _isOpen = true;
    }

    /// <summary>Starts an element, the first one too.</summary>
    public void Next()
    {
        Invariant.Check(_isOpen, "an element is written inside its list or map");
        if (TakesChildren)
        {
            CompleteChildren(Definition + 1);
            ChildRepetition = Repetition + 1;
        }

        TakesChildren = true;
    }

    public override void End()
    {
        if (TakesChildren)
        {
            CompleteChildren(Definition + 1);
        }
        else if (_isOpen)
        {
            // An empty list is present itself, and nothing inside it is.
            AddNull(Definition, ChildRepetition);
        }

        _isOpen = false;
    }

    public override void Rollback()
    {
        base.Rollback();
        _isOpen = false;
    }
}

internal sealed class ListWriter(Field field, GroupWriter parent, BufferUsage usage)
    : RepeatedWriter(field, parent, usage)
{
    public ColumnWriter Element => Children[0];
}

/// <summary>Writes a map. The caller keeps its keys distinct.</summary>
internal sealed class MapWriter(Field field, GroupWriter parent, BufferUsage usage)
    : RepeatedWriter(field, parent, usage)
{
    public ColumnWriter Key => Children[0];

    public ColumnWriter Value => Children[1];
}
