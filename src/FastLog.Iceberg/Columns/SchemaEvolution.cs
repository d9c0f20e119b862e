using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Columns;

/// <summary>Decides how a table's schema changes to take the records of another schema.</summary>
/// <remarks>
/// Old and new records arrive mixed, so no change is ever undone: columns are added, widened, and renamed to names that
/// they never had.
/// </remarks>
internal sealed class SchemaEvolution
{
    /// <summary>Limits the leaves that all schemas of a topic add up to.</summary>
    public const int LeavesMax = 2000;

    // A field is a column when they share one of these keys. The strongest evidence comes first.
    private static readonly Func<Field, IEnumerable<string>>[] Identities =
    [
        field => ColumnAliases.Numbers(field).Select(number => $"{number} {field.Name}"),
        ColumnAliases.Numbers,
        field => [field.Name],
        field => ColumnAliases.Names(field).Prepend(field.Name),
    ];

    private int _lastColumnId;
    private string? _refusal;

    private SchemaEvolution(int lastColumnId) => _lastColumnId = lastColumnId;

    /// <summary>Fits the wanted columns, whose ids are ignored, into the table. Its other columns stay.</summary>
    public static Evolution Evolve(TableSchema table, int lastColumnId, StructType wanted)
    {
        var evolution = new SchemaEvolution(Math.Max(lastColumnId, table.HighestFieldId));
        var columns = evolution.MergeFields(table.Root, wanted, "");
        if (evolution._refusal is null && columns == table.Root)
        {
            return new Evolution.Same();
        }

        evolution.Check(columns, wanted);
        return evolution._refusal is { } reason
            ? new Evolution.Refused(reason)
            : new Evolution.Changed(columns, evolution._lastColumnId);
    }

    /// <summary>For each wanted field, the index of its column in the table's struct, or -1.</summary>
    public static int[] Match(StructType table, StructType wanted)
    {
        var matches = Enumerable.Repeat(-1, wanted.Fields.Count).ToArray();
        var taken = new HashSet<int>();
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

    private static bool Holds(PrimitiveType column, PrimitiveType value) => (column.Kind, value.Kind) switch
    {
        (PrimitiveKind.Long, PrimitiveKind.Int) or (PrimitiveKind.Double, PrimitiveKind.Float) => true,
        (PrimitiveKind.Decimal, PrimitiveKind.Decimal) =>
            column.Scale == value.Scale && column.Precision >= value.Precision,

        // The column keeps its type. One of text rejects only those records whose bytes are not text.
        (PrimitiveKind.Binary, PrimitiveKind.String) or (PrimitiveKind.String, PrimitiveKind.Binary) => true,
        _ => column == value,
    };

    private static IEnumerable<(string Path, Field Field)> Flatten(IcebergType type, string prefix) =>
        type.Children.SelectMany(
            field => Flatten(field.Type, $"{prefix}{field.Name}.").Prepend((prefix + field.Name, field)));

    /// <summary>
    /// Most engines ignore case, and fail on a table with both <c>a</c> and <c>A</c>. So the later name gets its
    /// column's id appended, and stays as an alias.
    /// </summary>
    private static StructType SeparateByCase(StructType before, List<Field> columns)
    {
        var kept = columns.Select(column => column.Name).Intersect(before.Fields.Select(column => column.Name));
        var names = kept.ToHashSet(StringComparer.OrdinalIgnoreCase);
        return new StructType(columns.ConvertAll(Separate));

        Field Separate(Field column)
        {
            var name = column.Name;
            while (names.TryGetValue(name, out var taken) && taken != column.Name)
            {
                name = $"{name}_{column.Id}";
            }

            names.Add(name);
            return name == column.Name ? column : ColumnAliases.Rename(column, column with { Name = name });
        }
    }

    private StructType MergeFields(StructType table, StructType wanted, string prefix)
    {
        var columns = table.Fields.ToList();
        foreach (var (field, index) in wanted.Fields.Zip(Match(table, wanted)))
        {
            if (index < 0)
            {
                columns.Add(NewColumn(field, isRequired: false));
                continue;
            }

            var column = Merge(columns[index], field, prefix);
            var isKnownName = column.Name == field.Name || ColumnAliases.Names(column).Contains(field.Name);
            columns[index] = isKnownName ? column : ColumnAliases.Rename(column, field);
        }

        return SeparateByCase(table, columns);
    }

    private Field Merge(Field column, Field wanted, string prefix)
    {
        var inside = $"{prefix}{column.Name}.";
        IcebergType? type = (column.Type, wanted.Type) switch
        {
            (PrimitiveType old, PrimitiveType next) when Holds(old, next) => old,
            (PrimitiveType old, PrimitiveType next) when Holds(next, old) => next,
            (StructType old, StructType next) => MergeFields(old, next, inside),
            (ListType old, ListType next) => new ListType(Merge(old.Element, next.Element, inside)),
            (MapType old, MapType next) when Merge(old.Key, next.Key, inside) == old.Key =>
                new MapType(old.Key, Merge(old.Value, next.Value, inside)),
            _ => null,
        };
        if (type is null)
        {
            _refusal ??= $"The column '{prefix}{column.Name}' cannot change from {column.Type} to {wanted.Type}.";
        }

        return column with { Type = type ?? column.Type };
    }

    private Field NewColumn(Field wanted, bool isRequired)
    {
        var id = ++_lastColumnId;
        var type = wanted.Type;
        Field[] children = [.. type.Children.Select((child, index) => NewColumn(child, type is MapType && index == 0))];
        type = type is StructType ? SeparateByCase(new StructType([]), [.. children]) : type.WithChildren(children);
        return wanted with { Id = id, Type = type, IsRequired = isRequired };
    }

    /// <summary>Refuses a schema that a catalog or Parquet would not take, which would stop the table.</summary>
    private void Check(StructType columns, StructType wanted)
    {
        var paths = new HashSet<string>();
        var leaves = 0;
        foreach (var (path, field) in Flatten(columns, ""))
        {
            _refusal ??= field.Type switch
            {
                _ when !paths.Add(path) => $"Two columns would have the name '{path}'.",
                _ when field.Name.Length == 0 || field.Name.Contains('\0') => $"No column can be named '{path}'.",
                StructType { Fields.Count: 0 } => $"The column '{path}' has no fields.",
                PrimitiveType when ++leaves > LeavesMax => $"The table would have more than {LeavesMax} columns.",
                _ => null,
            };
        }

        // Decoders match their fields against the new schema, and must find columns that fit.
        if (_refusal is null && MergeFields(columns, wanted, "") != columns)
        {
            _refusal ??= "The aliases of several fields name the same column.";
        }
    }
}
