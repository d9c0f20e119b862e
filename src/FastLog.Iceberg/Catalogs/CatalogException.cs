namespace FastLog.Iceberg.Catalogs;

/// <summary>A catalog cannot be reached, refuses a request, or holds a table that cannot be read.</summary>
public class CatalogException(string message, Exception? inner = null) : IOException(message, inner);

/// <summary>Another commit came first. The change must be built again on the table as it is now.</summary>
internal sealed class CommitConflictException(string message) : CatalogException(message);

/// <summary>The catalog finds the change itself invalid, so repeating it does not help.</summary>
internal sealed class CommitRefusedException(string message) : CatalogException(message);

/// <summary>The commit may have happened, or may still happen, so the files that it names must stay.</summary>
internal sealed class CommitUnknownException(string message, Exception? inner = null)
    : CatalogException(message, inner);
