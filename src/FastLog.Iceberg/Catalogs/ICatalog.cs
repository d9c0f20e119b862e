using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Catalogs;

/// <summary>The tables of one namespace. Every failure is an <see cref="IOException"/>. Thread-safe.</summary>
/// <remarks>Metadata can take megabytes, so a catalog parses and prints it in the caller's synchronization context.
/// That keeps the work within a worker's CPU limit.</remarks>
public interface ICatalog
{
    /// <summary>Null when there is no such table.</summary>
    Task<TableMetadata?> LoadAsync(string name, CancellationToken cancellation);

    /// <summary>Creates a table, or returns the one that exists. The catalog may choose other field ids.</summary>
    Task<TableMetadata> CreateAsync(string name, NewTable table, CancellationToken cancellation);

    /// <summary>Applies a change atomically if its requirements hold. A cancelled commit may still happen.</summary>
    /// <exception cref="CommitConflictException">The table has changed.</exception>
    /// <exception cref="CommitUnknownException">The outcome is unknown. Other failures change nothing.</exception>
    Task<TableMetadata> CommitAsync(string name, TableChange change, CancellationToken cancellation);
}
