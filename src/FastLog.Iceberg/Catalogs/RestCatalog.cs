using System.Net;
using System.Text.Json.Nodes;
using FastLog.Configs;
using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Catalogs;

/// <summary>The user's catalog, through Iceberg's REST API.</summary>
/// <param name="connection">Reaches it, and is disposed with this catalog.</param>
/// <param name="warehouse">Chooses among the catalog's warehouses; null for its default.</param>
/// <param name="namespaceName">The namespace of the tables.</param>
/// <param name="folder">The location below which new tables lie; null to let the catalog choose.</param>
internal sealed class RestCatalog(RestConnection connection, string? warehouse, string namespaceName, string? folder)
    : ICatalog, IDisposable
{
    private readonly string _namespaceRoute = $"namespaces/{Uri.EscapeDataString(namespaceName)}";
    private volatile string? _prefix;

    public async Task<TableMetadata?> LoadAsync(string name, CancellationToken cancellation)
    {
        var answer = await SendAsync(RouteOf(name), body: null, cancellation);
        return answer.Status == HttpStatusCode.NotFound ? null : TableOf(answer, $"Loading table {name}");
    }

    public async Task<TableMetadata> CreateAsync(string name, NewTable table, CancellationToken cancellation)
    {
        // Looking first spares a writer the right to create what exists.
        if (await LoadAsync(name, cancellation) is { } existing)
        {
            return existing;
        }

        await CreateNamespaceAsync(cancellation);
        var body = table.ToJson(name, folder is null ? null : $"{folder}/{name}");
        var answer = await SendAsync($"{_namespaceRoute}/tables", body, cancellation);
        return await LoadAsync(name, cancellation) ?? TableOf(answer, $"Creating table {name}");
    }

    public async Task<TableMetadata> CommitAsync(string name, TableChange change, CancellationToken cancellation)
    {
        var body = change.ToJson();
        body["identifier"] = new JsonObject { ["namespace"] = new JsonArray(namespaceName), ["name"] = name };
        var answer = await SendAsync(RouteOf(name), body, cancellation);
        try
        {
            return answer.Status == HttpStatusCode.Conflict
                ? throw new CommitConflictException($"Table {name} has changed: {answer.Problem}.")
                : TableOf(answer, $"Committing to table {name}");
        }
        catch (CatalogException e) when (answer.IsInconclusive || answer.IsSuccess)
        {
            throw new CommitUnknownException(e.Message, e);
        }
        catch (CatalogException e) when (answer.IsContentRefused)
        {
            throw new CommitRefusedException(e.Message);
        }
    }

    public void Dispose() => connection.Dispose();

    private static TableMetadata TableOf(RestAnswer answer, string doing)
    {
        if (!answer.IsSuccess)
        {
            throw new CatalogException($"{doing} failed: {answer.Problem}.");
        }

        try
        {
            var json = answer.Body?["metadata"] ?? throw new InvalidDataException("The answer has no metadata.");
            return TableMetadata.FromJson(json) with
            {
                MetadataLocation = answer.Text("metadata-location"),
                SizeBytes = answer.SizeBytes,
            };
        }
        catch (InvalidDataException e)
        {
            throw new CatalogException($"{doing} gave an answer that cannot be used. {e.Message}", e);
        }
    }

    private string RouteOf(string table) => $"{_namespaceRoute}/tables/{Uri.EscapeDataString(table)}";

    private async Task CreateNamespaceAsync(CancellationToken cancellation)
    {
        var found = await SendAsync(_namespaceRoute, body: null, cancellation);
        if (found.Status != HttpStatusCode.NotFound)
        {
            return;
        }

        var body = new JsonObject { ["namespace"] = new JsonArray(namespaceName), ["properties"] = new JsonObject() };
        var answer = await SendAsync("namespaces", body, cancellation);
        if (!answer.IsSuccess && answer.Status != HttpStatusCode.Conflict)
        {
            throw new CatalogException($"Creating namespace {namespaceName} failed: {answer.Problem}.");
        }
    }

    private async Task<RestAnswer> SendAsync(string route, JsonObject? body, CancellationToken cancellation)
    {
        var prefix = _prefix ??= await ReadPrefixAsync(cancellation);
        return await connection.SendAsync(prefix + route, body, cancellation);
    }

    // The prefix comes encoded, and may have slashes. Other settings are ignored: they could redirect credentials.
    private async Task<string> ReadPrefixAsync(CancellationToken cancellation)
    {
        var query = warehouse is null ? "" : $"?warehouse={Uri.EscapeDataString(warehouse)}";
        var answer = await connection.SendAsync($"config{query}", body: null, cancellation);
        if (!answer.IsSuccess || answer.Body is null)
        {
            var problem = answer.IsSuccess ? "the answer is not JSON" : answer.Problem;
            throw new CatalogException(
                $"Reading the catalog's configuration failed: {problem}. Check {RestCatalogConfig.UrlKey} and "
                + $"{RestCatalogConfig.WarehouseKey}.");
        }

        var prefix = (answer.Text("overrides", "prefix") ?? answer.Text("defaults", "prefix"))?.Trim('/');
        return string.IsNullOrEmpty(prefix) ? "" : prefix + '/';
    }
}
