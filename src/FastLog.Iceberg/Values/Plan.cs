using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Values;

/// <summary>
/// One part of a value and the column that it fills. Each format adds how the part is read, so that one tree gives
/// both the table's types and the decoder's steps, and the two cannot disagree.
/// </summary>
internal abstract record Plan<TSelf>
    where TSelf : Plan<TSelf>
{
    public string Name { get; init; } = "value";

    /// <summary>What identifies the column after a rename; see <see cref="ColumnAliases"/>.</summary>
    public string? Aliases { get; init; }

    public IcebergType Type { get; init; } = PrimitiveType.Binary;

    /// <summary>The fields of a struct, the element of a list, or the key and the value of a map.</summary>
    public TSelf[] Children { get; init; } = [];

    public int LeafCount { get; private init; } = 1;

    /// <summary>The column's position in the table's struct, once the plan is bound.</summary>
    public int Index { get; private init; }

    public TSelf AsStruct(TSelf[] fields)
    {
        HashSet<string> names = [];
        return Array.Find(fields, one => !names.Add(one.Name)) is { } second
            ? throw new InvalidDataException($"two fields would both be the column {second.Name}")
            : Around(new StructType([.. fields.Select(one => one.ToField())]), fields);
    }

    public TSelf AsList(TSelf element) =>
        Around(new ListType(new Field(0, "element", element.Type, false)), [element]);

    public TSelf AsMap(TSelf key, TSelf value) =>
        Around(new MapType(new(0, "key", key.Type, true), new(0, "value", value.Type, false)), [key, value]);

    /// <summary>The same plan with the positions that its columns have in a table.</summary>
    public TSelf Bind(IcebergType table, int index = 0)
    {
        var indexes = Type is StructType wanted ? ColumnMatching.Match((StructType)table, wanted) : [0, 1];
        var children = Type is PrimitiveType ? Children : [.. Children.Zip(indexes, BindChild)];
        return (TSelf)(this with { Index = index, Children = children });

        TSelf BindChild(TSelf child, int position) => position >= 0
            ? child.Bind(table.Children[position].Type, position)
            : throw new InvalidOperationException($"the table has no column {child.Name} yet");
    }

    private Field ToField() => new(0, Name, Type, false) { Doc = Aliases };

    private TSelf Around(IcebergType type, TSelf[] children) =>
        (TSelf)(this with { Type = type, Children = children, LeafCount = children.Sum(child => child.LeafCount) });
}
