using System.Net;
using System.Text.Json.Nodes;
using FastLog.Configs;
using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Tests.Fakes;

/// <summary>A user's REST catalog in memory, without a socket. Tests change its tables as their owner would.</summary>
internal sealed class OwnersCatalog : HttpMessageHandler
{
    private readonly Lock _lock = new();

    public Dictionary<string, JsonObject> Tables { get; } = [];

    /// <summary>Those of all commits.</summary>
    public List<string> Actions { get; } = [];

    /// <summary>How often a table was loaded with all its snapshots.</summary>
    public int FullLoadsCount { get; private set; }

    /// <summary>Is shown each commit's table. False refuses the commit with status 503.</summary>
    public Func<string, bool> TakesCommit { get; set; } = _ => true;

    /// <summary>Whether commits are applied, but answered with status 503.</summary>
    public bool LosesAnswers { get; set; }

    public RestCatalog Open(CatalogLimits? limits = null)
    {
        var config = new RestCatalogConfig(new Uri("https://catalog.invalid"));
        return new RestCatalog(new(config, new(), TimeProvider.System, this), null, "fastlog", "s3://lake")
        {
            Limits = limits ?? new(),
        };
    }

    /// <summary>Commits a snapshot with the current one's files, as another engine's maintenance does.</summary>
    public long Rewrite(string name)
    {
        var table = Tables[name];
        var parent = TableMetadata.FromJson(table).CurrentSnapshot!;
        var number = (long)table["last-sequence-number"]! + 1;
        var summary = new Dictionary<string, string> { ["operation"] = "replace" };
        Add(table, new Snapshot(number, parent.Id, number, 1, parent.ManifestList, summary, null).ToJson());
        return number;
    }

    /// <summary>Gives the table's first snapshot ancestors that take about this many bytes.</summary>
    public void AddHistory(string name, int sizeBytes)
    {
        var snapshots = Tables[name]["snapshots"]!.AsArray();
        var first = snapshots[0]!;
        var model = Snapshot.FromJson(first) with { SequenceNumber = 0, TimestampMs = 0 };
        for (var bytes = 0; bytes < sizeBytes; bytes += first.ToJsonString().Length)
        {
            var id = -2L - snapshots.Count;
            first["parent-snapshot-id"] = id;
            snapshots.Insert(0, first = (model with { Id = id, ParentId = null }).ToJson());
        }
    }

    public void Expire(string name, Func<Snapshot, bool> isExpired) =>
        Tables[name]["snapshots"]!.AsArray().RemoveAll(snapshot => isExpired(Snapshot.FromJson(snapshot!)));

    /// <summary>Adds a spec of these transforms of one column, and makes it the default.</summary>
    public void Repartition(string name, string column, params string[] transforms)
    {
        var table = Tables[name];
        var sourceId = TableSchema.FromJson(table["schemas"]![0]!).Find(column)!.Id;
        var id = (int)table["default-spec-id"]! + 1;
        var fields = transforms.Index().ToJsonArray(one => new JsonObject
        {
            ["name"] = $"1-{one.Item}",
            ["transform"] = one.Item,
            ["source-id"] = sourceId,
            ["field-id"] = 1000 + (10 * id) + one.Index,
        });
        table["partition-specs"]!.AsArray().Add(new JsonObject { ["spec-id"] = id, ["fields"] = fields });
        table["default-spec-id"] = id;
    }

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var body = request.Content is { } content
            ? JsonNode.Parse(await content.ReadAsStringAsync(cancellationToken))
            : null;
        lock (_lock)
        {
            var (status, answer) = request.RequestUri!.AbsolutePath.Split('/') switch
            {
                [.., "tables"] => Create(body!),
                [.., "tables", var name] when !Tables.ContainsKey(name) => (HttpStatusCode.NotFound, []),
                [.., "tables", var name] when body is null => Load(name, request.RequestUri.Query),
                [.., "tables", var name] => Commit(name, body),
                _ => (HttpStatusCode.OK, []),
            };
            return new HttpResponseMessage(status) { Content = new StringContent(answer.ToJsonString()) };
        }
    }

    private static void Add(JsonObject table, JsonNode snapshot)
    {
        table["snapshots"]!.AsArray().Add(snapshot.DeepClone());
        table["current-snapshot-id"] = (long)snapshot["snapshot-id"]!;
        table["last-sequence-number"] = (long)snapshot["sequence-number"]!;
    }

    private (HttpStatusCode, JsonObject) Create(JsonNode asked)
    {
        var table = new NewTable(
            TableSchema.FromJson(asked["schema"]!),
            TimePartitioning.FromJson(asked["partition-spec"]!, sourceId: null)!,
            asked.Texts("properties"));
        var json = Tables[(string)asked["name"]!] =
            table.ToMetadata(Guid.NewGuid(), (string)asked["location"]!, 0).ToJson();

        // The order that is hardest for a reader: which snapshot is current comes after all of them.
        json.Remove("current-snapshot-id");
        return (HttpStatusCode.OK, new() { ["metadata"] = json.DeepClone() });
    }

    private (HttpStatusCode, JsonObject) Load(string name, string query)
    {
        var shown = Tables[name].DeepClone();
        if (query == "?snapshots=refs")
        {
            var currentId = (long?)shown["current-snapshot-id"];
            shown["snapshots"]!.AsArray().RemoveAll(snapshot => (long)snapshot!["snapshot-id"]! != currentId);
        }
        else
        {
            FullLoadsCount++;
        }

        return (HttpStatusCode.OK, new() { ["metadata"] = shown });
    }

    private (HttpStatusCode, JsonObject) Commit(string name, JsonNode asked)
    {
        var table = Tables[name];
        if (!TakesCommit(name))
        {
            return (HttpStatusCode.ServiceUnavailable, []);
        }

        if (asked.Items("requirements").Any(
            one => one.Has("ref") && (long?)one["snapshot-id"] != (long?)table["current-snapshot-id"]))
        {
            return (HttpStatusCode.Conflict, []);
        }

        var properties = table["properties"]!.AsObject();
        foreach (var update in asked.Items("updates"))
        {
            Actions.Add((string)update["action"]!);
            update.Texts("updates").ToList().ForEach(property => properties[property.Key] = property.Value);
            Array.ForEach(update.Items("removals"), key => properties.Remove((string)key!));
            if (update["snapshot"] is { } snapshot)
            {
                Add(table, snapshot);
            }

            if (update["schema"] is { } schema)
            {
                table["schemas"]!.AsArray().Add(schema.DeepClone());
                table["current-schema-id"] = (int)schema["schema-id"]!;
                table["last-column-id"] = (int)update["last-column-id"]!;
            }
        }

        return LosesAnswers
            ? (HttpStatusCode.ServiceUnavailable, new JsonObject())
            : (HttpStatusCode.OK, new JsonObject { ["metadata"] = table.DeepClone() });
    }
}
