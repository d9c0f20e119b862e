using System.Text;
using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Values;

namespace FastLog.Iceberg.Inference;

/// <summary>
/// Chooses columns for the sampled values of plain JSON that no column holds. It changes no stored column. Where room
/// is short, fields near the top come first, and among those the ones with the most values.
/// </summary>
internal sealed class JsonInference
{
    private const int SureValuesMin = 10;

    private static readonly StructType NewObject = new([JsonColumn.Other]);

    private readonly JsonSample _sample;

    // The structs that are still to be extended, each with what the records have in it.
    private readonly List<(JsonColumn Column, JsonShape Shape)> _structs = [];
    private ColumnRoom _room;

    private JsonInference(JsonSample sample, ColumnRoom room) => (_sample, _room) = (sample, room);

    /// <summary>The columns that a key or value has in the table, and new ones with the id 0.</summary>
    public static StructType Extend(StructType columns, ColumnRoom room, JsonSample sample)
    {
        var (root, inference) = (JsonColumn.RootOf(columns), new JsonInference(sample, room));
        inference.Enter(root, sample.Root);
        for (var depth = 0; inference._structs.Count > 0; depth++)
        {
            inference.ExtendLevel(depth);
        }

        return (StructType)root.ToField().Type;
    }

    /// <summary>Whether a field without a column has only a few whole numbers, which fractions may follow.</summary>
    public static bool IsUnsure(JsonShape shape, JsonColumn? column) =>
        (column is null && shape is { Kinds: JsonKinds.Small, ValuesCount: < SureValuesMin })
        || (shape.Element is { } element && IsUnsure(element, column?.Children.FirstOrDefault()))
        || shape.Properties.Any(field => IsUnsure(
            field.Value, column is { IsMap: true, Children: [var values] } ? values : column?.Find(field.Key)));

    /// <summary>False for a value that is empty, or that no column could hold, as an array of mixed kinds.</summary>
    public static bool ShowsType(ReadOnlySpan<byte> json, JsonTokens tokens, int at, int depth) =>
        tokens.KindOf(json, at) switch
        {
            JsonKinds.Null or JsonKinds.Unfit => false,
            JsonKinds.Object => depth < Planner.NestingMax && ObjectShowsType(json, tokens, at, depth),
            JsonKinds.Array => depth < Planner.NestingMax && ArrayShowsType(json, tokens, at, depth),
            _ => true,
        };

    private static bool ObjectShowsType(ReadOnlySpan<byte> json, JsonTokens tokens, int at, int depth)
    {
        for (var name = at + 1; name < tokens[at].Next; name = tokens[name + 1].Next)
        {
            if (ShowsType(json, tokens, name + 1, depth + 1))
            {
                return true;
            }
        }

        return false;
    }

    private static bool ArrayShowsType(ReadOnlySpan<byte> json, JsonTokens tokens, int at, int depth)
    {
        var (kinds, isShown) = (JsonKinds.None, false);
        for (var item = at + 1; item < tokens[at].Next; item = tokens[item].Next)
        {
            kinds |= tokens.KindOf(json, item) & ~JsonKinds.Null;
            isShown = isShown || ShowsType(json, tokens, item, depth + 1);
        }

        return isShown && (kinds is JsonKinds.Boolean or JsonKinds.String or JsonKinds.Object or JsonKinds.Array
            || AreAll(JsonKinds.Longs) || AreAll(JsonKinds.Doubles) || AreAll(JsonKinds.Decimals));

        bool AreAll(JsonKinds taken) => (kinds & ~taken) == JsonKinds.None;
    }

    private static Field ColumnFor(string name, IcebergType type, JsonColumn parent)
    {
        // Producers choose the names, so only what every engine takes gets into a schema.
        var plain = string.Concat(name.Select(c => char.IsLetterOrDigit(c) ? c : '_'));
        var spelled = parent.Find(name) is { } first ? ColumnNames.OfSecond(first.Column.Name, type)
            : plain.Equals(JsonColumn.Other.Name, StringComparison.OrdinalIgnoreCase) ? $"value_{plain}"
            : plain;
        return ColumnAliases.Respell(new Field(0, name, type, false), Planner.ColumnName(spelled, parent.Depth));
    }

    /// <summary>The types that the values need beside these columns, each with about how many values need it.</summary>
    private static IEnumerable<Need> NeedsOf(JsonShape shape, List<JsonColumn> columns, bool isField)
    {
        var open = columns.Aggregate(shape.Kinds, (kinds, column) => kinds & ~column.Takes);
        Need[] plain =
        [
            new(PrimitiveType.String, shape.CountOf(open & JsonKinds.String)),
            new(PrimitiveType.Boolean, shape.CountOf(open & JsonKinds.Boolean)),
        ];
        var lists = shape.Element is not { } element ? [] : NeedsInside(
            element,
            columns.Where(column => column.Takes == JsonKinds.Array),
            shape.CountOf(JsonKinds.Array),
            type => new ListType(new Field(0, "element", type, false)));
        return plain.Concat(NeedsOfNumbers(shape, open)).Concat(NeedsOfObjects(shape, columns, isField)).Concat(lists)
            .Where(need => need.Count > 0);
    }

    /// <summary>Small whole numbers join the fractions, or the ids that no double holds if those are more.</summary>
    private static Need[] NeedsOfNumbers(JsonShape shape, JsonKinds open)
    {
        var whole = open.HasFlag(JsonKinds.Huge) ? JsonColumn.Decimal : PrimitiveType.Long;
        var small = shape.CountOf(open & JsonKinds.Small);
        var ids = shape.CountOf(open & (JsonKinds.Large | JsonKinds.Huge));
        var fractions = shape.CountOf(open & (JsonKinds.Fraction | JsonKinds.WholeFraction));
        return fractions > ids
            ? [new(PrimitiveType.Double, fractions + small), new(whole, ids)]
            : [new(whole, ids + small), new(PrimitiveType.Double, fractions)];
    }

    private static IEnumerable<Need> NeedsOfObjects(JsonShape shape, List<JsonColumn> columns, bool isField)
    {
        var count = shape.CountOf(JsonKinds.Object);
        var maps = columns.FindAll(column => column is { IsMap: true, Takes: JsonKinds.Object });
        var stored = columns.Find(column => column.IsStruct);

        // A struct takes any object, so only a first column yields to a map, and only in place of growing.
        var mayBeMap = stored is null || (isField && stored == columns[0]
            && shape.Properties.Keys.Any(name => name != JsonSample.Unnamed && stored.Find(name) is null));
        var isMap = maps.Count > 0 ? shape.HasValuesOfOneKind : mayBeMap && DataNames.AreIn(shape, stored);
        return count == 0 ? []
            : isMap ? NeedsInside(shape.MergeProperties(), maps, count, JsonColumn.MapOf)
            : stored is null ? [new(NewObject, count)]
            : [];
    }

    private static IEnumerable<Need> NeedsInside(
        JsonShape inner, IEnumerable<JsonColumn> columns, long count, Func<IcebergType, IcebergType> wrap) =>
        NeedsOf(inner, [.. columns.Select(column => column.Children[0])], isField: false)
            .Select(need => new Need(wrap(need.Type), count * need.Count / inner.ValuesCount));

    private void ExtendLevel(int depth)
    {
        var fields = _structs.Where(one => one.Column.Depth == depth)
            .SelectMany(one => one.Shape.Properties, (one, field) => (Parent: one.Column, field.Key, field.Value))
            .Where(field => field.Key != JsonSample.Unnamed).Index().ToList();
        _structs.RemoveAll(one => one.Column.Depth == depth);
        foreach (var (rank, (parent, name, shape)) in fields.OrderByDescending(field => field.Item.Value.ValuesCount))
        {
            var needs = _sample.HasWatched(shape)
                ? NeedsOf(shape, parent.Find(name)?.WithSeconds() ?? [], isField: true)
                : [];
            foreach (var (type, _) in needs.OrderByDescending(need => need.Count).ToList())
            {
                if (_room.Allows(parent, parent.Find(name), Encoding.UTF8.GetBytes(name)))
                {
                    parent.Add(ColumnFor(name, type, parent), ~rank);
                    _room = _room.After(type);
                }
            }

            parent.Find(name)?.WithSeconds().ForEach(column => Enter(column, shape));
        }
    }

    private void Enter(JsonColumn column, JsonShape shape)
    {
        if (column.IsStruct)
        {
            _structs.Add((column, shape));
        }
        else if (column.Takes == JsonKinds.Object)
        {
            Enter(column.Children[0], shape.MergeProperties());
        }
        else if (column.Takes == JsonKinds.Array && shape.Element is { } element)
        {
            Enter(column.Children[0], element);
        }
    }

    private readonly record struct Need(IcebergType Type, double Count);
}
