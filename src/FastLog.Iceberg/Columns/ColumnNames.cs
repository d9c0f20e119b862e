using FastLog.Iceberg.Format;
using FastLog.Iceberg.Values;

namespace FastLog.Iceberg.Columns;

/// <summary>Gives new and renamed columns names that no engine confuses with others.</summary>
/// <remarks>
/// Most engines ignore case, and join the names of nested columns with dots. So a dot becomes an underscore, and a
/// name that is taken gets its column's id appended. The names that a table already has stay, since queries use them.
/// </remarks>
internal sealed class ColumnNames(StructType before, ColumnRules rules)
{
    private readonly HashSet<(int Id, string Name)> _kept = [.. before.Descendants.Select(one => (one.Id, one.Name))];

    /// <summary>The name of a column that takes a field's values of another type, such as price_double.</summary>
    public static string OfSecond(string name, IcebergType type) =>
        $"{name}_{string.Concat(type.ToString().TakeWhile(char.IsAsciiLetter))}";

    public StructType Separate(StructType columns) => SeparateFields(columns, [], isOutermost: true);

    // Ignoring case compares capitals, and Java compares small letters. The two differ, as for the Kelvin sign.
    private static string Folded(string name) => name.ToLowerInvariant().ToUpperInvariant();

    /// <summary>
    /// Iceberg's Java library also calls <c>map.value.x</c> by the name <c>map.x</c>, and likewise in a list. It
    /// tolerates that this is the name of another column only if both are spelled alike.
    /// </summary>
    private static bool Shadows(string name, IcebergType type, Field outer) =>
        Folded(name) == Folded(outer.Name) && (name != outer.Name || type is not PrimitiveType);

    private Field SeparateInside(Field column, IReadOnlyList<Field> outer) => column with
    {
        Type = column.Type is StructType fields
            ? SeparateFields(fields, outer)
            : column.Type.WithChildren(
                [.. column.Type.Children.Select(child => SeparateInside(child, column.Type.Children))]),
    };

    private StructType SeparateFields(StructType type, IReadOnlyList<Field> outer, bool isOutermost = false)
    {
        var columns = type.Fields.Select(column => SeparateInside(column, [])).ToArray();
        var taken = columns.Where(IsKept).Select(column => Folded(column.Name)).ToHashSet();
        var unsettled = columns.Index().Where(one => !IsKept(one.Item));

        // A field that can have its own name comes before one that only resembles it.
        foreach (var (index, column) in unsettled.OrderBy(one => Spell(one.Item) != ColumnAliases.SourceName(one.Item)))
        {
            // Without its dots, a name may be one that is reserved.
            var name = isOutermost && column.Name.Contains('.') ? Planner.ColumnName(Spell(column), 0) : Spell(column);
            while (outer.Any(other => Shadows(name, column.Type, other)) || !taken.Add(Folded(name)))
            {
                name = $"{name}_{column.Id}";
            }

            columns[index] = ColumnAliases.Respell(column, name);
        }

        return new StructType(columns);
    }

    private bool IsKept(Field column) => _kept.Contains((column.Id, column.Name));

    private string Spell(Field column) =>
        (rules.IsLowerCase ? column.Name.ToLowerInvariant() : column.Name).Replace('.', '_');
}
