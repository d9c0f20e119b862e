using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Columns;

/// <summary>Finds the columns of a table's struct that take a schema's fields. An index is -1 for none.</summary>
internal static class ColumnMatching
{
    // A field is a column when they share one of these keys. The strongest evidence comes first.
    private static readonly Func<Field, IEnumerable<string>>[] Identities =
    [
        field => ColumnAliases.Numbers(field).Select(number => $"{number} {ColumnAliases.SourceName(field)}"),
        ColumnAliases.Numbers,
        field => [ColumnAliases.SourceName(field)],
        field => ColumnAliases.Names(field).Prepend(ColumnAliases.SourceName(field)),
    ];

    /// <summary>For each wanted field, the column that a decoder writes in a table that has evolved for it.</summary>
    public static int[] Match(StructType table, StructType wanted) =>
    [
        .. wanted.Fields.Zip(
            Identify(table, wanted),
            (field, index) => index < 0 ? index : Choose(table, index, field.Type, textTakesBytes: true)),
    ];

    /// <summary>For each wanted field, the column that it was first given, whatever its type.</summary>
    public static int[] Identify(StructType table, StructType wanted)
    {
        var matches = Enumerable.Repeat(-1, wanted.Fields.Count).ToArray();
        var taken = table.Fields.Index().Where(one => ColumnAliases.IsVariant(one.Item)).Select(one => one.Index)
            .ToHashSet();
        foreach (var keysOf in Identities)
        {
            var columns = table.Fields
                .SelectMany((column, index) => keysOf(column).Select(key => (key, index)))
                .ToLookup(pair => pair.key, pair => pair.index);
            foreach (var (index, field) in wanted.Fields.Index().Where(pair => matches[pair.Index] < 0))
            {
                matches[index] = keysOf(field).SelectMany(key => columns[key]).FirstOrDefault(taken.Add, -1);
            }
        }

        return matches;
    }

    /// <summary>Of a column and its variants, the first that takes a type or can be widened to it.</summary>
    public static int Choose(StructType table, int original, IcebergType type, bool textTakesBytes)
    {
        var candidates = Enumerable.Range(0, table.Fields.Count)
            .Where(index => ColumnAliases.IsVariantOf(table.Fields[index], table.Fields[original]))
            .Prepend(original);
        return candidates.Where(index => Fits(table.Fields[index].Type, type, textTakesBytes: false))
            .Concat(candidates.Where(index => Fits(table.Fields[index].Type, type, textTakesBytes)))
            .FirstOrDefault(-1);
    }

    public static bool IsWider(PrimitiveType wide, PrimitiveType narrow) => (wide.Kind, narrow.Kind) switch
    {
        (PrimitiveKind.Long, PrimitiveKind.Int) or (PrimitiveKind.Double, PrimitiveKind.Float) => true,
        (PrimitiveKind.Decimal, PrimitiveKind.Decimal) =>
            wide.Scale == narrow.Scale && wide.Precision > narrow.Precision,
        _ => false,
    };

    private static bool Fits(IcebergType column, IcebergType wanted, bool textTakesBytes) => (column, wanted) switch
    {
        (PrimitiveType { Kind: PrimitiveKind.Binary }, PrimitiveType { Kind: PrimitiveKind.String }) => true,
        (PrimitiveType { Kind: PrimitiveKind.String }, PrimitiveType { Kind: PrimitiveKind.Binary }) => textTakesBytes,
        (PrimitiveType old, PrimitiveType next) => old == next || IsWider(old, next) || IsWider(next, old),
        (StructType, StructType) => true,
        (ListType old, ListType next) => Fits(old.Element.Type, next.Element.Type, textTakesBytes),

        // Iceberg never widens a key.
        (MapType { Key.Type: PrimitiveType oldKey } old, MapType { Key.Type: PrimitiveType nextKey } next) =>
            Fits(oldKey, nextKey, textTakesBytes) && !IsWider(nextKey, oldKey)
            && Fits(old.Value.Type, next.Value.Type, textTakesBytes),
        _ => false,
    };
}
