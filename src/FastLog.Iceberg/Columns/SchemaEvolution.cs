using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Columns;

/// <summary>Decides how a table's schema changes to take the records of another schema.</summary>
/// <remarks>
/// Old and new records arrive mixed, so no change is ever undone: columns are added, widened, and renamed to names that
/// they never had. A field whose type its column cannot take gets a variant beside it, so that a schema fits whichever
/// came before it.
/// </remarks>
internal sealed class SchemaEvolution
{
    /// <summary>Limits the leaves that all schemas of a topic add up to.</summary>
    public const int LeavesMax = 2000;

    private const int RoundsMax = 8;

    private readonly ColumnRules _rules;
    private int _lastColumnId;

    private SchemaEvolution(int lastColumnId, ColumnRules rules) => (_lastColumnId, _rules) = (lastColumnId, rules);

    /// <summary>Fits the wanted columns, whose ids are ignored, into the table. Its other columns stay.</summary>
    public static Evolution Evolve(TableSchema table, int lastColumnId, StructType wanted, ColumnRules rules = default)
    {
        var evolution = new SchemaEvolution(Math.Max(lastColumnId, table.HighestFieldId), rules);
        var columns = table.Root;

        // Decoders match their fields against the new schema, where new aliases may lead them to other columns.
        for (var round = 0; round < RoundsMax; round++)
        {
            var merged = evolution.MergeFields(columns, wanted);
            if (merged == columns)
            {
                return Judge(table, columns, evolution._lastColumnId);
            }

            columns = new ColumnNames(columns, rules).Separate(merged);
        }

        return new Evolution.Refused("The aliases of several fields name the same column.");
    }

    /// <summary>Takes the table's own columns with new ones among them, which have the id 0.</summary>
    public static Evolution Extend(TableSchema table, int lastColumnId, StructType extended, ColumnRules rules)
    {
        var evolution = new SchemaEvolution(Math.Max(lastColumnId, table.HighestFieldId), rules);
        var columns = new ColumnNames(table.Root, rules).Separate((StructType)Number(extended));
        return Judge(table, columns, evolution._lastColumnId);

        IcebergType Number(IcebergType type) => type.WithChildren(
        [
            .. type.Children.Select(
                child => child.Id == 0 ? evolution.NewColumn(child) : child with { Type = Number(child.Type) }),
        ]);
    }

    private static Evolution Judge(TableSchema table, StructType columns, int lastColumnId) =>
        columns == table.Root ? new Evolution.Same()
        : WhyNot(columns) is { } reason ? new Evolution.Refused(reason)
        : new Evolution.Changed(columns, lastColumnId);

    /// <summary>Refuses a schema that a catalog or Parquet would not take, which would stop the table.</summary>
    private static string? WhyNot(StructType columns)
    {
        var paths = new HashSet<string>();
        var leaves = 0;
        return Flatten(columns, "").Select(one => Check(one.Path, one.Field)).FirstOrDefault(why => why is not null);

        string? Check(string path, Field field) => field.Type switch
        {
            _ when !paths.Add(path) => $"Two columns would have the name '{path}'.",
            _ when field.Name.Length == 0 || field.Name.Contains('\0') => $"No column can be named '{path}'.",
            StructType { Fields.Count: 0 } => $"The column '{path}' has no fields.",
            PrimitiveType when ++leaves > LeavesMax => $"The table would have more than {LeavesMax} columns.",
            _ => null,
        };
    }

    private static IEnumerable<(string Path, Field Field)> Flatten(IcebergType type, string prefix) =>
        type.Children.SelectMany(
            field => Flatten(field.Type, $"{prefix}{field.Name}.").Prepend((prefix + field.Name, field)));

    private static Field VariantOf(Field original, Field wanted) =>
        wanted with { Name = ColumnNames.OfSecond(wanted.Name, wanted.Type), Doc = ColumnAliases.OfVariant(original) };

    /// <summary>A name that another column keeps shows that the schema is the older one, so it renames nothing.
    /// </summary>
    private static void Rename(List<Field> columns, Dictionary<int, Field> renames)
    {
        for (var count = -1; count != renames.Count;)
        {
            count = renames.Count;
            var kept = columns.Where((_, index) => !renames.ContainsKey(index)).Select(ColumnAliases.SourceName)
                .ToHashSet();
            renames = renames.Where(rename => !kept.Contains(rename.Value.Name)).ToDictionary();
        }

        foreach (var (index, field) in renames)
        {
            columns[index] = ColumnAliases.Rename(columns[index], field);
        }
    }

    private StructType MergeFields(StructType table, StructType wanted)
    {
        var columns = table.Fields.ToList();
        Dictionary<int, Field> renames = [];
        foreach (var (field, original) in wanted.Fields.Zip(ColumnMatching.Identify(table, wanted)))
        {
            var index = original < 0 ? -1 : ColumnMatching.Choose(table, original, field.Type, _rules.TextTakesBytes);
            if (index < 0)
            {
                columns.Add(NewColumn(original < 0 ? field : VariantOf(columns[original], field)));
                continue;
            }

            columns[index] = Merge(columns[index], field);
            if (ColumnAliases.SourceName(columns[original]) != field.Name
                && !ColumnAliases.Names(columns[original]).Contains(field.Name))
            {
                renames[original] = field;
            }
        }

        Rename(columns, renames);
        return new StructType(columns);
    }

    private Field Merge(Field column, Field wanted) => column with
    {
        Type = (column.Type, wanted.Type) switch
        {
            (PrimitiveType old, PrimitiveType next) => ColumnMatching.IsWider(next, old) ? next : old,
            (StructType old, StructType next) => MergeFields(old, next),
            var (old, next) => old.WithChildren([.. old.Children.Zip(next.Children, Merge)]),
        },
    };

    private Field NewColumn(Field wanted, bool isRequired = false)
    {
        var id = ++_lastColumnId;
        var type = wanted.Type;
        Field[] children = [.. type.Children.Select((child, index) => NewColumn(child, type is MapType && index == 0))];
        return wanted with { Id = id, Type = type.WithChildren(children), IsRequired = isRequired };
    }
}
