using System.Text;
using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Values;

namespace FastLog.Iceberg.Inference;

/// <summary>
/// A column as plain JSON sees it. The table's schema is all that inference remembers, so every writer comes to the
/// same columns. One that a user has given a type of their own takes no value.
/// </summary>
/// <remarks>Columns that name the same field are its first and its seconds.</remarks>
internal sealed class JsonColumn
{
    /// <summary>In each struct, the properties that no first column takes, as JSON text.</summary>
    public static readonly Field Other = new(0, "_other", MapOf(PrimitiveType.String), false);

    /// <summary>A whole value that cannot be split into properties, as JSON text.</summary>
    public static readonly Field Whole = new(0, "_json", PrimitiveType.String, false);

    public static readonly PrimitiveType Decimal = PrimitiveType.Decimal(JsonTokens.HugeDigitsMax, 0);

    // A struct, and the three fields of its map _other.
    private const int GroupWidth = 4;

    private readonly byte[] _name;
    private readonly Dictionary<string, int> _positions = [];

    /// <param name="column">Has the id 0 if the table lacks it yet.</param>
    /// <param name="depth">How many structs, lists and maps of the value are around it.</param>
    /// <param name="index">See <see cref="Index"/>.</param>
    private JsonColumn(Field column, int depth, int index)
    {
        (Column, Depth, Index) = (column, depth, index);
        _name = Encoding.UTF8.GetBytes(ColumnAliases.SourceName(column));
        LeafCount = Math.Max(1, column.Type.Descendants.Count(inner => inner.Type is PrimitiveType));

        // A user may reorder columns, but a second one always has the higher id.
        foreach (var (place, child) in column.Type.Children.Index().OrderBy(one => one.Item.Id))
        {
            if (child.IsLike(Other))
            {
                OtherIndex = place;
            }
            else if (depth == 0 && child.IsLike(Whole))
            {
                WholeIndex = place;
            }
            else if (depth > 0 ? !IsMap || place > 0 : !IsOfEnvelope(child))
            {
                Add(child, place);
            }
        }

        Takes = column.Type switch
        {
            PrimitiveType { Kind: PrimitiveKind.Boolean } => JsonKinds.Boolean,
            PrimitiveType { Kind: PrimitiveKind.Long } => JsonKinds.Longs,
            PrimitiveType { Kind: PrimitiveKind.Double } => JsonKinds.Doubles,
            PrimitiveType { Kind: PrimitiveKind.String } => JsonKinds.String,
            PrimitiveType type when type == Decimal => JsonKinds.Decimals,
            StructType when IsStruct => JsonKinds.Object,
            MapType { Key.Type: PrimitiveType { Kind: PrimitiveKind.String }, Value.IsRequired: false } =>
                JsonKinds.Object,
            ListType => JsonKinds.Array,
            _ => JsonKinds.None,
        };
    }

    public Field Column { get; }

    public JsonKinds Takes { get; }

    public bool IsStruct => OtherIndex >= 0;

    public bool IsMap => Column.Type is MapType;

    public int Depth { get; }

    /// <summary>Its place in the table's struct. For a new column, the complement of its rank among the new.</summary>
    public int Index { get; }

    public int LeafCount { get; }

    public int OtherIndex { get; } = -1;

    public int WholeIndex { get; } = -1;

    /// <summary>About how many columns its properties take, without what is inside them.</summary>
    public int Width { get; private set; }

    /// <summary>At the top, the part of <see cref="Width"/> that names like ids take.</summary>
    public int IdsWidth { get; private set; }

    /// <summary>Whether a nested struct is as wide as it may become.</summary>
    public bool IsFull => Depth > 0 && Width >= ColumnRoom.NestedWidthMax;

    /// <summary>The first column of each property of a struct, the element of a list, or the value of a map.</summary>
    public List<JsonColumn> Children { get; } = [];

    /// <summary>The columns for the values of this field that this one cannot hold.</summary>
    public List<JsonColumn> Seconds { get; } = [];

    /// <summary>For a struct whose names have turned out to be data, the second column that takes its objects.
    /// </summary>
    public JsonColumn? Map { get; private set; }

    public IEnumerable<string> PropertyNames => _positions.Keys;

    /// <summary>The number of the last object that had this property, by which a decoder finds one twice.</summary>
    public long SeenIn { get; set; }

    /// <summary>The values of this field since the last commit, without nulls.</summary>
    public long ValuesCount { get; set; }

    /// <summary>Those of them that this column does not hold.</summary>
    public long MissesCount { get; set; }

    public static MapType MapOf(IcebergType values) =>
        new(new(0, "key", PrimitiveType.String, true), new(0, "value", values, false));

    /// <summary>The columns of a whole key or value.</summary>
    /// <exception cref="InvalidDataException">A user has removed what keeps the values that fit no column.</exception>
    public static JsonColumn RootOf(StructType columns) =>
        new JsonColumn(new Field(0, "", columns, true), depth: 0, index: 0) is { IsStruct: true, WholeIndex: >= 0 } root
            ? root
            : throw new InvalidDataException($"a table of JSON needs its columns {Other.Name} and {Whole.Name}");

    /// <summary>The position of a property among the children, or -1. Most records have them in one order.</summary>
    public int Find(ReadOnlySpan<byte> name, int likely) =>
        likely < Children.Count && name.SequenceEqual(Children[likely]._name) ? likely : LookUp(name);

    public JsonColumn? Find(string name) => _positions.TryGetValue(name, out var position) ? Children[position] : null;

    public List<JsonColumn> WithSeconds() => [this, .. Seconds];

    public void Add(Field child, int index)
    {
        var (name, added) = (ColumnAliases.SourceName(child), new JsonColumn(child, Depth + 1, index));
        if (Find(name) is { } first)
        {
            first.Seconds.Add(added);
            first.Map ??= first.IsStruct && added.IsMap ? added : null;
            return;
        }

        _positions[name] = Children.Count;
        Children.Add(added);
        var width = child.Type is PrimitiveType ? 1 : GroupWidth;
        Width += width;
        IdsWidth += Depth == 0 && DataNames.IsId(name) ? width : 0;
    }

    /// <summary>The column with all that was added inside it.</summary>
    public Field ToField()
    {
        var fields = Column.Type.Children.ToList();
        foreach (var child in Children.SelectMany(child => child.WithSeconds()).OrderByDescending(child => child.Index))
        {
            if (child.Index >= 0)
            {
                fields[child.Index] = child.ToField();
            }
            else
            {
                fields.Add(child.ToField());
            }
        }

        return Column with { Type = Column.Type.WithChildren(fields) };
    }

    // A property "kafka" may have got its column's id appended.
    private static bool IsOfEnvelope(Field column) =>
        column.Name.StartsWith(Planner.OwnPrefix, StringComparison.Ordinal)
        && ColumnAliases.SourceName(column) == column.Name;

    private int LookUp(ReadOnlySpan<byte> name)
    {
        Span<char> text = stackalloc char[DataNames.NameBytesMax];
        return Encoding.UTF8.TryGetChars(name, text, out var length)
            && _positions.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(text[..length], out var position)
                ? position
                : -1;
    }
}
