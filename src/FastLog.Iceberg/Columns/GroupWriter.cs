using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Columns;

/// <summary>Writes a field that has fields of its own. Its siblings may be written while it is open.</summary>
public abstract class GroupWriter : ColumnWriter
{
    protected GroupWriter(Field field, GroupWriter? parent, BufferUsage usage)
        : base(field, parent, usage)
    {
        Children = [.. field.Type.Children.Select(child => NewChild(child, usage))];
        Leaves = [.. Children.SelectMany(LeavesOf)];
    }

    /// <summary>All primitive fields inside, in the order of Parquet's columns.</summary>
    public PrimitiveWriter[] Leaves { get; }

    /// <summary>Whether a struct or an element is open.</summary>
    public bool TakesChildren { get; protected set; }

    /// <summary>The repetition level with which each child starts in the open struct or element.</summary>
    public int ChildRepetition { get; protected set; }

    protected ColumnWriter[] Children { get; }

    public override void Rollback()
    {
        base.Rollback();
        TakesChildren = false;
        foreach (var child in Children)
        {
            child.Rollback();
        }
    }

    protected override void AddNull(int definition, int repetition)
    {
        foreach (var leaf in Leaves)
        {
            leaf.Add(definition, repetition, []);
        }
    }

    protected void CompleteChildren(int definition)
    {
        foreach (var child in Children)
        {
            child.Complete(definition, ChildRepetition);
        }

        TakesChildren = false;
    }

    private static PrimitiveWriter[] LeavesOf(ColumnWriter writer) =>
        writer is GroupWriter group ? group.Leaves : [(PrimitiveWriter)writer];

    private ColumnWriter NewChild(Field child, BufferUsage usage) => child.Type switch
    {
        StructType => new StructWriter(child, this, usage),
        ListType => new ListWriter(child, this, usage),
        MapType => new MapWriter(child, this, usage),
        _ => new PrimitiveWriter(child, this, usage),
    };
}
