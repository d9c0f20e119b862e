using System.Text.Json.Nodes;
using FastLog.Broker.Authorization;
using FastLog.Client;
using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Rows;
using Microsoft.Extensions.Logging;

namespace FastLog.Hosting.Tables;

/// <summary>The reading routes of Iceberg's REST catalog, for one request.</summary>
/// <param name="ownNamespace">The only namespace.</param>
/// <param name="catalog">Null when there has never been a table.</param>
/// <param name="user">Sees only the tables of topics that it may read; null when there are no ACLs.</param>
/// <param name="log">Hears of tables that a list leaves out.</param>
internal sealed class CatalogRoutes(string ownNamespace, OwnCatalog? catalog, HttpUser? user, ILogger log)
{
    /// <exception cref="CatalogRefusal">There is no such route, namespace or table.</exception>
    public async Task<JsonObject> GetAsync(string[] path, string? parent, CancellationToken cancellation) => path switch
    {
        ["v1", "config"] => Config(),
        ["v1", "namespaces"] => new JsonObject { ["namespaces"] = NamespacesIn(parent) },
        ["v1", "namespaces", var space, "tables", var name] => space == ownNamespace
            ? await LoadAsync(name, cancellation)
            : throw CatalogRefusal.NoTable($"{space}.{name}"),
        ["v1", "namespaces", var space, "views", var name] => throw CatalogRefusal.NoView($"{space}.{name}"),
        ["v1", "namespaces", var space, ..] when space != ownNamespace => throw CatalogRefusal.NoNamespace(space),
        ["v1", "namespaces", _] => new JsonObject { ["namespace"] = Levels(), ["properties"] = new JsonObject() },
        ["v1", "namespaces", _, "tables"] => new JsonObject { ["identifiers"] = await ListAsync(cancellation) },

        // Iceberg's Java library 1.5 and 1.6 asks although the endpoints lack this, and takes 404 for no namespace.
        ["v1", "namespaces", _, "views"] => new JsonObject { ["identifiers"] = new JsonArray() },
        _ => throw CatalogRefusal.NoRoute("This is an Iceberg REST catalog, and it has no such route."),
    };

    // Without the list of endpoints, a client assumes that it may write.
    private static JsonObject Config() => new()
    {
        ["defaults"] = new JsonObject(),
        ["overrides"] = new JsonObject(),
        ["endpoints"] = new JsonArray(
            "GET /v1/{prefix}/namespaces",
            "GET /v1/{prefix}/namespaces/{namespace}",
            "HEAD /v1/{prefix}/namespaces/{namespace}",
            "GET /v1/{prefix}/namespaces/{namespace}/tables",
            "GET /v1/{prefix}/namespaces/{namespace}/tables/{table}",
            "HEAD /v1/{prefix}/namespaces/{namespace}/tables/{table}"),
    };

    private JsonArray Levels() => [(JsonNode)ownNamespace];

    private JsonArray NamespacesIn(string? parent) => parent switch
    {
        null or "" => [(JsonNode)Levels()],
        _ when parent == ownNamespace => [],
        _ => throw CatalogRefusal.NoNamespace(parent),
    };

    private async Task<JsonObject> LoadAsync(string name, CancellationToken cancellation)
    {
        var table = await FindAsync(name, isAsked: true, cancellation)
            ?? throw CatalogRefusal.NoTable($"{ownNamespace}.{name}");
        return new JsonObject
        {
            ["metadata-location"] = table.MetadataLocation,
            ["metadata"] = JsonNode.Parse(table.Json.Span, documentOptions: new() { MaxDepth = JsonMembers.DepthMax }),
            ["config"] = new JsonObject(),
        };
    }

    private async Task<JsonArray> ListAsync(CancellationToken cancellation)
    {
        JsonArray tables = [];
        var names = catalog is null ? [] : await catalog.ListAsync(cancellation);
        foreach (var name in names)
        {
            try
            {
                if (user is null || await FindAsync(name, isAsked: false, cancellation) is not null)
                {
                    tables.Add((JsonNode)new JsonObject { ["namespace"] = Levels(), ["name"] = name });
                }
            }
            catch (IOException e)
                when (e is FileNotFoundException or CatalogException { InnerException: not KafkaException })
            {
                // One damaged table must not hide the others. An outage fails the whole list.
                log.LogWarning("The catalog cannot list the table {Table}: {Reason}", name, e.Message);
            }
        }

        return tables;
    }

    // The table itself names its topic. Its definition may have been deleted, or replaced by one of another topic.
    private async Task<StoredTable?> FindAsync(string name, bool isAsked, CancellationToken cancellation) =>
        catalog is not null && await catalog.ReadAsync(name, cancellation) is { } table
        && (user is null
            || (table.Metadata.Properties.TryGetValue(Envelope.TopicProperty, out var topic)
                && user.MayReadTableOf(topic, isAsked)))
            ? table
            : null;
}
