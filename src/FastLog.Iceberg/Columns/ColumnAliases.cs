using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Columns;

/// <summary>
/// What identifies a column besides its name: former names, and its Protobuf number. They end the field's doc, so that
/// they change in one commit with the schema.
/// </summary>
internal static class ColumnAliases
{
    private const string Marker = "Also known as: ";
    private const string Separator = ", ";

    public static string? OfNames(IEnumerable<string> names) =>
        string.Join(Separator, names) is { Length: > 0 } list ? Marker + list : null;

    /// <summary>A number counts only within its message, since a topic can carry several messages.</summary>
    public static string OfNumber(string messageFullName, int number) => $"{Marker}{messageFullName}#{number}";

    public static IEnumerable<string> Names(Field field) => All(field).Where(alias => !alias.Contains('#'));

    public static IEnumerable<string> Numbers(Field field) => All(field).Where(alias => alias.Contains('#'));

    /// <summary>Gives a column the wanted name, and keeps what a user wrote before the aliases.</summary>
    public static Field Rename(Field column, Field wanted)
    {
        var comment = column.Doc?.Split(Marker)[0].TrimEnd();
        var aliases = OfNames(All(column).Append(column.Name).Union(All(wanted)));
        return column with { Name = wanted.Name, Doc = $"{comment} {aliases}".TrimStart() };
    }

    private static string[] All(Field field) =>
        field.Doc?.Split(Marker) is [_, .., var list] ? list.Split(Separator) : [];
}
