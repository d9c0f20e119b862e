using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Columns;

/// <summary>Writes a struct: its fields in any order, each at most once.</summary>
public sealed class StructWriter(Field field, GroupWriter? parent, BufferUsage usage)
    : GroupWriter(field, parent, usage)
{
    public ColumnWriter this[int index] => Children[index];

    public ColumnWriter? Find(string name) => Array.Find(Children, child => child.Field.Name == name);

    public void Begin()
    {
        ChildRepetition = StartValue();
        TakesChildren = true;
    }

    public override void End()
    {
        if (TakesChildren)
        {
            CompleteChildren(Definition);
        }
    }
}
