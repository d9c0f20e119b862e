using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Columns;

/// <summary>
/// What identifies a column besides its name: former names, its Protobuf number, the field whose name it could not
/// take, or the column whose other type it holds. They end the field's doc, so that they change in one commit with the
/// schema.
/// </summary>
internal static class ColumnAliases
{
    private const string Marker = "Also known as: ";
    private const string Separator = ", ";

    // No Protobuf message has a hyphen, so earlier releases take these for numbers that match nothing.
    private const string SourcePrefix = "from-field#";
    private const string VariantPrefix = "beside-column#";

    public static string? OfNames(IEnumerable<string> names) => Join(names.Select(Escape));

    /// <summary>Marks a column for those values of another that have a different type.</summary>
    public static string OfVariant(Field original) => $"{Marker}{VariantPrefix}{original.Id}";

    public static bool IsVariant(Field field) => Find(field, VariantPrefix) is not null;

    public static bool IsVariantOf(Field field, Field original) => Find(field, VariantPrefix) == $"{original.Id}";

    /// <summary>The name that records have for a column.</summary>
    public static string SourceName(Field field) =>
        Find(field, SourcePrefix) is { } name ? Uri.UnescapeDataString(name) : field.Name;

    /// <summary>A number counts only within its message, since a topic can carry several messages.</summary>
    public static string OfNumber(string messageFullName, int number) => $"{Marker}{messageFullName}#{number}";

    public static IEnumerable<string> Names(Field field) =>
        All(field).Where(alias => !alias.Contains('#')).Select(Uri.UnescapeDataString);

    public static IEnumerable<string> Numbers(Field field) => All(field).Where(alias => alias.Contains('#'));

    /// <summary>Follows a field that was renamed.</summary>
    public static Field Rename(Field column, Field wanted)
    {
        var kept = All(column).Where(alias => !alias.StartsWith(SourcePrefix, StringComparison.Ordinal));
        return With(column, wanted.Name, kept.Append(Escape(SourceName(column))).Union(All(wanted)));
    }

    /// <summary>Gives a column another name than its field has.</summary>
    public static Field Respell(Field column, string name)
    {
        var source = Escape(SourceName(column));
        return name == column.Name ? column : With(column, name, All(column).Union([source, SourcePrefix + source]));
    }

    /// <summary>Keeps what a user wrote before the aliases.</summary>
    private static Field With(Field column, string name, IEnumerable<string> aliases) =>
        column with { Name = name, Doc = $"{column.Doc?.Split(Marker)[0].TrimEnd()} {Join(aliases)}".TrimStart() };

    private static string? Join(IEnumerable<string> aliases) =>
        string.Join(Separator, aliases) is { Length: > 0 } list ? Marker + list : null;

    // A property of JSON may have any name, even one that looks like a list of aliases.
    private static string Escape(string name) =>
        name.AsSpan().ContainsAny("%#,:") || name.Any(char.IsControl) ? Uri.EscapeDataString(name) : name;

    private static string? Find(Field field, string prefix) =>
        Array.Find(All(field), alias => alias.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..];

    private static string[] All(Field field) =>
        field.Doc?.Split(Marker) is [_, .., var list] ? list.Split(Separator) : [];
}
