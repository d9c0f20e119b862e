using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using FastLog.Configs;
using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Catalogs;

/// <summary>The user's catalog, through Iceberg's REST API. No table's history is held in memory.</summary>
/// <param name="connection">Reaches it, and is disposed with this catalog.</param>
/// <param name="warehouse">Chooses among the catalog's warehouses; null for its default.</param>
/// <param name="namespaceName">The namespace of the tables.</param>
/// <param name="folder">The location below which new tables lie; null to let the catalog choose.</param>
public sealed class RestCatalog(RestConnection connection, string? warehouse, string namespaceName, string? folder)
    : ICatalog, IDisposable
{
    private readonly string _namespaceRoute = $"namespaces/{Uri.EscapeDataString(namespaceName)}";

    // By table: the size of the last answer that had all snapshots.
    private readonly ConcurrentDictionary<string, long> _sizes = new();

    // By table. Without them, each look at an idle table that another engine has compacted would read its history.
    private readonly ConcurrentDictionary<string, (long CurrentId, Snapshot Anchor)> _anchors = new();
    private volatile string? _prefix;

    public CatalogLimits Limits { get; init; } = new();

    public async Task<TableMetadata?> LoadAsync(string name, CancellationToken cancellation)
    {
        // Only an answer with all snapshots shows how large the metadata is, and when it has shrunk.
        var isAll = _sizes.TryGetValue(name, out var sizeBytes)
            ? Limits.IsNear(sizeBytes)
            : Limits.MetadataBytesMax is not null;
        var answer = await GetAsync(name, isAll, isWanted: null, cancellation);
        return answer.Status == HttpStatusCode.NotFound
            ? null
            : await TableOfAsync(name, answer, $"Loading table {name}", cancellation);
    }

    public async Task<TableMetadata> CreateAsync(string name, NewTable table, CancellationToken cancellation)
    {
        // Looking first spares a writer the right to create what exists.
        if (await LoadAsync(name, cancellation) is { } existing)
        {
            return existing;
        }

        await CreateNamespaceAsync(cancellation);
        var properties = table.Properties.UnionBy(Limits.NewTableProperties, property => property.Key).ToDictionary();
        var body = (table with { Properties = properties }).ToJson(name, folder is null ? null : $"{folder}/{name}");
        var answer = await SendAsync($"{_namespaceRoute}/tables", body, isWanted: null, cancellation);
        return await LoadAsync(name, cancellation)
            ?? await TableOfAsync(name, answer, $"Creating table {name}", cancellation);
    }

    public async Task<TableMetadata> CommitAsync(string name, TableChange change, CancellationToken cancellation)
    {
        var body = change.ToJson();
        body["identifier"] = new JsonObject { ["namespace"] = new JsonArray(namespaceName), ["name"] = name };
        var answer = Measure(name, await SendAsync(RouteOf(name), body, isWanted: null, cancellation));
        try
        {
            return answer.Status == HttpStatusCode.Conflict
                ? throw new CommitConflictException($"Table {name} has changed: {answer.Problem}.")
                : await TableOfAsync(name, answer, $"Committing to table {name}", cancellation);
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

    private static JsonNode MetadataOf(RestAnswer answer, string doing) => answer.IsSuccess
        ? answer.Body?["metadata"] ?? throw new InvalidDataException("The answer has no metadata.")
        : throw new CatalogException($"{doing} failed: {answer.Problem}.");

    private static Snapshot? FindSnapshot(JsonNode metadata, long? id) =>
        metadata.Items("snapshots").Select(Snapshot.FromJson).FirstOrDefault(snapshot => snapshot.Id == id);

    private async Task<TableMetadata> TableOfAsync(
        string name, RestAnswer answer, string doing, CancellationToken cancellation)
    {
        try
        {
            // After a rollback, the filter keeps the wrong snapshot of an answer that names the current one late.
            var json = MetadataOf(answer, doing);
            if (json.Optional<long>("current-snapshot-id") is { } id and not TableMetadata.NoSnapshot
                && FindSnapshot(json, id) is null)
            {
                answer = await GetAsync(name, isAll: true, link => link.Id == id, cancellation);
                json = MetadataOf(answer, doing);
            }

            var table = TableMetadata.FromJson(json);
            return table with
            {
                MetadataLocation = answer.Text("metadata-location"),
                KnownAnchor = table.CurrentSnapshot is { IsOwn: false } foreign
                    ? await FindAnchorAsync(name, foreign, doing, cancellation)
                    : null,
                SizeBytes = _sizes.GetValueOrDefault(name),
            };
        }
        catch (InvalidDataException e)
        {
            throw new CatalogException($"{doing} gave an answer that cannot be used. {e.Message}", e);
        }
    }

    // Snapshots come in any order. So one reading notes the parents of other engines' snapshots, and a second fetches
    // the two at which their chain ends. No ancestry changes meanwhile, though expiry may shorten it.
    private async Task<Snapshot> FindAnchorAsync(
        string name, Snapshot current, string doing, CancellationToken cancellation)
    {
        if (_anchors.TryGetValue(name, out var known) && known.CurrentId == current.Id)
        {
            return known.Anchor;
        }

        var foreignParents = new Dictionary<long, long?>();
        _ = MetadataOf(await GetAsync(name, isAll: true, NoteIfForeign, cancellation), doing);
        var (oldestId, parentId) = (current.Id, current.ParentId);
        while (parentId is { } id && foreignParents.Remove(id, out var next))
        {
            (oldestId, parentId) = (id, next);
        }

        var ends = MetadataOf(
            await GetAsync(name, isAll: true, link => link.Id == oldestId || link.Id == parentId, cancellation), doing);
        var anchor = FindSnapshot(ends, parentId) ?? FindSnapshot(ends, oldestId)
            ?? throw new CatalogException($"{doing} failed: its snapshots expired while they were read.");
        _anchors[name] = (current.Id, anchor);
        return anchor;

        bool NoteIfForeign(SnapshotLink link)
        {
            if (!link.IsOwn)
            {
                foreignParents[link.Id] = link.ParentId;
            }

            return false;
        }
    }

    private async Task<RestAnswer> GetAsync(
        string name, bool isAll, Func<SnapshotLink, bool>? isWanted, CancellationToken cancellation)
    {
        var route = isAll ? RouteOf(name) : $"{RouteOf(name)}?snapshots=refs";
        var answer = await SendAsync(route, body: null, isWanted, cancellation);
        return isAll ? Measure(name, answer) : answer;
    }

    private RestAnswer Measure(string name, RestAnswer answer)
    {
        if (answer is { IsSuccess: true, Body: not null })
        {
            _sizes[name] = answer.SizeBytes;
        }

        return answer;
    }

    private string RouteOf(string table) => $"{_namespaceRoute}/tables/{Uri.EscapeDataString(table)}";

    private async Task CreateNamespaceAsync(CancellationToken cancellation)
    {
        var found = await SendAsync(_namespaceRoute, body: null, isWanted: null, cancellation);
        if (found.Status != HttpStatusCode.NotFound)
        {
            return;
        }

        var body = new JsonObject { ["namespace"] = new JsonArray(namespaceName), ["properties"] = new JsonObject() };
        var answer = await SendAsync("namespaces", body, isWanted: null, cancellation);
        if (!answer.IsSuccess && answer.Status != HttpStatusCode.Conflict)
        {
            throw new CatalogException($"Creating namespace {namespaceName} failed: {answer.Problem}.");
        }
    }

    private async Task<RestAnswer> SendAsync(
        string route, JsonObject? body, Func<SnapshotLink, bool>? isWanted, CancellationToken cancellation)
    {
        var prefix = _prefix ??= await ReadPrefixAsync(cancellation);
        return await connection.SendAsync(prefix + route, body, isWanted, cancellation);
    }

    // The prefix comes encoded, and may have slashes. Other settings are ignored: they could redirect credentials.
    private async Task<string> ReadPrefixAsync(CancellationToken cancellation)
    {
        var query = warehouse is null ? "" : $"?warehouse={Uri.EscapeDataString(warehouse)}";
        var answer = await connection.SendAsync($"config{query}", body: null, isWanted: null, cancellation);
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
