namespace FastLog.Iceberg.Catalogs;

/// <summary>A way to log in to a REST catalog. Thread-safe.</summary>
internal interface ICatalogLogin
{
    /// <summary>The keys to check when the catalog refuses the login.</summary>
    string Keys { get; }

    /// <summary>Adds credentials to a request that is otherwise complete.</summary>
    /// <exception cref="CatalogException">There are none to be had.</exception>
    Task AddToAsync(HttpRequestMessage request, CancellationToken cancellation);

    /// <summary>Discards credentials that were refused; false when the next ones would be the same.</summary>
    bool TryRenew();
}
