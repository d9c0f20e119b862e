using System.Buffers;
using System.Text;
using System.Text.Json;
using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Values;

namespace FastLog.Iceberg.Inference;

/// <summary>Chooses columns for the properties of plain JSON that have none. It changes no stored column.</summary>
/// <param name="columns">Those that the key or value has in the table.</param>
/// <param name="room">How many may be added: see <see cref="RoomIn"/>.</param>
internal sealed class JsonInference(StructType columns, int room)
{
    public const int NameBytesMax = 128;

    /// <summary>An object whose names are data must not use up the columns of the whole table.</summary>
    public const int NestedPropertiesMax = 300;

    /// <summary>A table's metadata keeps every schema that it ever had, and each commit stores it again.</summary>
    public const int HistoryColumnsMax = 30_000;

    private const int HexIdLengthMin = 16;

    private static readonly StructType NewObject = new([JsonColumn.Other]);
    private static readonly SearchValues<byte> NumberBytes = SearchValues.Create("0123456789-+.:/ "u8);
    private static readonly SearchValues<byte> HexIdBytes = SearchValues.Create("0123456789abcdefABCDEF-"u8);

    private readonly JsonColumn _root = JsonColumn.RootOf(columns);
    private readonly JsonTokens _tokens = new();
    private int _room = room;

    /// <summary>The given columns, and new ones with the id 0.</summary>
    public StructType Columns => (StructType)_root.ToField().Type;

    public static int RoomIn(TableMetadata table) =>
        table.Schemas.Sum(schema => schema.AllFields.Count()) < HistoryColumnsMax
            ? Planner.ColumnsMax - table.Schema.AllFields.Count()
            : 0;

    /// <summary>The type for a property without a column, whose value is at a token. Null if it gets none.</summary>
    public static IcebergType? TypeFor(JsonColumn parent, ReadOnlySpan<byte> name, JsonTokens tokens, int at) =>
        (parent.Depth == 0 || parent.Children.Count < NestedPropertiesMax) && !IsData(name)
            ? TypeOf(tokens, at, parent.Depth + 1)
            : null;

    public void Learn(ReadOnlySpan<byte> json)
    {
        try
        {
            _tokens.Read(json);
        }
        catch (InvalidDataException)
        {
            // The record is rejected when its turn comes.
            return;
        }

        LearnValue(json, 0, _root);
    }

    /// <summary>Numbers, dates, UUIDs and hashes are the keys of a map, of which there is no end.</summary>
    private static bool IsData(ReadOnlySpan<byte> name) =>
        name.Length > NameBytesMax || !name.ContainsAnyExcept(NumberBytes)
        || (name.Length >= HexIdLengthMin && !name.ContainsAnyExcept(HexIdBytes));

    private static IcebergType? TypeOf(JsonTokens tokens, int at, int depth) => tokens[at].Type switch
    {
        JsonTokenType.True or JsonTokenType.False => PrimitiveType.Boolean,
        JsonTokenType.Number => PrimitiveType.Long,
        JsonTokenType.String => PrimitiveType.String,
        _ when depth >= Planner.NestingMax => null,
        JsonTokenType.StartObject => NewObject,
        JsonTokenType.StartArray => ListOf(tokens, at, depth),
        _ => null,
    };

    private static ListType? ListOf(JsonTokens tokens, int at, int depth)
    {
        for (var item = at + 1; item < tokens[at].Next; item = tokens[item].Next)
        {
            if (TypeOf(tokens, item, depth + 1) is { } type)
            {
                return new ListType(new Field(0, "element", type, false));
            }
        }

        return null;
    }

    /// <summary>Producers choose the names, so only what every engine takes gets into a schema.</summary>
    private static Field ColumnFor(string name, IcebergType type, int depth)
    {
        var plain = string.Concat(name.Select(c => char.IsLetterOrDigit(c) ? c : '_'));
        var isOwn = plain.Equals(JsonColumn.Other.Name, StringComparison.OrdinalIgnoreCase);
        return ColumnAliases.Respell(
            new Field(0, name, type, false), isOwn ? $"value_{plain}" : Planner.ColumnName(plain, depth));
    }

    private void LearnValue(ReadOnlySpan<byte> json, int at, JsonColumn column)
    {
        switch (column.Step, _tokens[at].Type)
        {
            case (JsonStep.Integer, JsonTokenType.Number)
                when column.Column.Id == 0 && _tokens.JsonOf(json, at).ContainsAny(".eE"u8):
                column.Column = column.Column with { Type = PrimitiveType.Double };
                break;
            case (JsonStep.Array, JsonTokenType.StartArray):
                for (var item = at + 1; item < _tokens[at].Next; item = _tokens[item].Next)
                {
                    LearnValue(json, item, column.Children[0]);
                }

                break;
            case (JsonStep.Object, JsonTokenType.StartObject):
                for (var name = at + 1; name < _tokens[at].Next; name = _tokens[name + 1].Next)
                {
                    if (_tokens.TryGetText(json, name, out var text) && FindOrAdd(column, text, name + 1) is { } child)
                    {
                        LearnValue(json, name + 1, child);
                    }
                }

                break;
        }
    }

    private JsonColumn? FindOrAdd(JsonColumn parent, ReadOnlySpan<byte> name, int at)
    {
        if (parent.Find(name, likely: 0) is >= 0 and var position)
        {
            return parent.Children[position];
        }

        if (_room <= 0 || TypeFor(parent, name, _tokens, at) is not { } type)
        {
            return null;
        }

        _room -= 1 + type.Descendants.Count();
        return parent.Add(ColumnFor(Encoding.UTF8.GetString(name), type, parent.Depth));
    }
}
