namespace FastLog.Iceberg.Columns;

/// <summary>Where tables differ in how they get their columns.</summary>
/// <param name="IsLowerCase">Whether the catalog hides a table that has a capital letter in a column's name.</param>
/// <param name="TextTakesBytes">Whether a field keeps its string column when it changes to bytes. Tables of earlier
/// releases may already hold such values there.</param>
internal readonly record struct ColumnRules(bool IsLowerCase = false, bool TextTakesBytes = false);
