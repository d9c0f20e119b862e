namespace FastLog.Iceberg.Values;

/// <summary>The limits and the names of columns, which are the same for all formats.</summary>
internal abstract class Planner
{
    public const int NestingMax = 32;

    /// <summary>Nested fields and elements count too, since each needs a writer in each open buffer.</summary>
    public const int ColumnsMax = 1000;

    /// <summary>Begins the names of the columns that are not the value's.</summary>
    public const string OwnPrefix = "kafka_";

    /// <summary>The only column of a record without fields, because Parquet has no empty struct.</summary>
    protected const string PresentName = "_present";

    // Engines add these columns to every table, and refuse to read a stored one of the same name.
    private static readonly HashSet<string> EngineColumns = new(StringComparer.OrdinalIgnoreCase)
    {
        "_file", "_pos", "_deleted", "_spec_id", "_partition", "_row_id", "_last_updated_sequence_number",
        "_change_type", "_change_ordinal", "_commit_snapshot_id", "$path", "$partition", "$file_modified_time",
    };

    private int _columns;

    /// <summary>Keeps the fields of the outermost record apart from the columns that every table has.</summary>
    public static string ColumnName(string name, int recordDepth) =>
        recordDepth == 0 && IsReserved(name) ? $"value_{name}" : name;

    /// <summary>Comes before a column is planned: a short schema that reuses its types can have billions.</summary>
    protected void CountColumn(int depth)
    {
        if (depth > NestingMax)
        {
            throw new InvalidDataException($"it is nested more than {NestingMax} levels deep");
        }

        if (depth > 0 && ++_columns > ColumnsMax)
        {
            throw new InvalidDataException($"it has more than {ColumnsMax} columns");
        }
    }

    private static bool IsReserved(string name) =>
        name.StartsWith(OwnPrefix, StringComparison.OrdinalIgnoreCase) || EngineColumns.Contains(name);
}
