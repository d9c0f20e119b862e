using System.Text;
using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Values;

namespace FastLog.Iceberg.Inference;

/// <summary>
/// A column as plain JSON sees it. The table's schema is all that inference remembers, so every writer comes to the
/// same columns. One that a user has given a type of their own has no step, and takes no value.
/// </summary>
internal sealed class JsonColumn
{
    /// <summary>In each struct, the properties that no column takes, as JSON text.</summary>
    public static readonly Field Other = new(
        0,
        "_other",
        new MapType(new(0, "key", PrimitiveType.String, true), new(0, "value", PrimitiveType.String, false)),
        false);

    /// <summary>A whole value that cannot be split into properties, as JSON text.</summary>
    public static readonly Field Whole = new(0, "_json", PrimitiveType.String, false);

    private readonly byte[] _name;
    private readonly Dictionary<string, int> _positions = [];

    /// <param name="column">Has the id 0 if the table lacks it yet.</param>
    /// <param name="depth">How many structs and lists of the value are around it.</param>
    /// <param name="index">Its place in the table's struct.</param>
    public JsonColumn(Field column, int depth, int index = 0)
    {
        (Column, Depth, Index) = (column, depth, index);
        _name = Encoding.UTF8.GetBytes(ColumnAliases.SourceName(column));
        LeafCount = Math.Max(1, column.Type.Descendants.Count(inner => inner.Type is PrimitiveType));
        foreach (var (place, child) in column.Type.Children.Index())
        {
            if (child.IsLike(Other))
            {
                OtherIndex = place;
            }
            else if (depth == 0 && child.IsLike(Whole))
            {
                WholeIndex = place;
            }
            else if (depth > 0 || !IsOfEnvelope(child))
            {
                Add(child, place);
            }
        }

        Step = column.Type switch
        {
            PrimitiveType { Kind: PrimitiveKind.Boolean } => JsonStep.Boolean,
            PrimitiveType { Kind: PrimitiveKind.Long } => JsonStep.Integer,
            PrimitiveType { Kind: PrimitiveKind.Double } => JsonStep.Number,
            PrimitiveType { Kind: PrimitiveKind.String } => JsonStep.String,
            StructType when OtherIndex >= 0 => JsonStep.Object,
            ListType => JsonStep.Array,
            _ => null,
        };
    }

    public Field Column { get; set; }

    public JsonStep? Step { get; }

    public int Depth { get; }

    public int Index { get; }

    public int LeafCount { get; }

    public int OtherIndex { get; } = -1;

    public int WholeIndex { get; } = -1;

    /// <summary>The properties of an object, or the element of an array.</summary>
    public List<JsonColumn> Children { get; } = [];

    /// <summary>The number of the last object that had this property, by which a decoder finds one twice.</summary>
    public long SeenIn { get; set; }

    /// <summary>The columns of a whole key or value.</summary>
    /// <exception cref="InvalidDataException">A user has removed what keeps the values that fit no column.</exception>
    public static JsonColumn RootOf(StructType columns) =>
        new JsonColumn(new Field(0, "", columns, true), depth: 0) is { OtherIndex: >= 0, WholeIndex: >= 0 } root
            ? root
            : throw new InvalidDataException($"a table of JSON needs its columns {Other.Name} and {Whole.Name}");

    /// <summary>The position of a property among the children, or -1. Most records have them in one order.</summary>
    public int Find(ReadOnlySpan<byte> name, int likely) =>
        likely < Children.Count && name.SequenceEqual(Children[likely]._name) ? likely : LookUp(name);

    public JsonColumn Add(Field child, int index = -1)
    {
        if (_positions.TryAdd(ColumnAliases.SourceName(child), Children.Count))
        {
            Children.Add(new JsonColumn(child, Depth + 1, index));
        }

        return Children[^1];
    }

    /// <summary>The column with all that was added inside it.</summary>
    public Field ToField()
    {
        var fields = Column.Type.Children.ToList();
        foreach (var child in Children.Where(child => child.Index >= 0))
        {
            fields[child.Index] = child.ToField();
        }

        fields.AddRange(Children.Where(child => child.Index < 0).Select(child => child.ToField()));
        return Column with { Type = Column.Type.WithChildren(fields) };
    }

    // A property "kafka" may have got its column's id appended.
    private static bool IsOfEnvelope(Field column) =>
        column.Name.StartsWith(Planner.OwnPrefix, StringComparison.Ordinal)
        && ColumnAliases.SourceName(column) == column.Name;

    private int LookUp(ReadOnlySpan<byte> name)
    {
        Span<char> text = stackalloc char[JsonInference.NameBytesMax];
        return Encoding.UTF8.TryGetChars(name, text, out var length)
            && _positions.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(text[..length], out var position)
                ? position
                : -1;
    }
}
