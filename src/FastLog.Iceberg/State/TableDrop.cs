namespace FastLog.Iceberg.State;

/// <summary>
/// Takes a table out of FastLog's own catalog, and asks the workers to delete its files. It names the folder, so it
/// also voids a late commit, and leaves a new table of the same name alone.
/// </summary>
public sealed record TableDrop(string Table, string Folder)
{
    /// <summary>When a worker had deleted the files.</summary>
    public long? EmptiedMs { get; init; }

    /// <summary>Null for a pointer of a later release.</summary>
    public static TableDrop? Of(TablePointer pointer) =>
        pointer.Location.LastIndexOf("/metadata/", StringComparison.Ordinal) is > 0 and var end
            ? new TableDrop(pointer.Table, pointer.Location[..end])
            : null;

    public bool Voids(TablePointer pointer) => pointer.Table == Table && Of(pointer)?.Folder == Folder;
}
