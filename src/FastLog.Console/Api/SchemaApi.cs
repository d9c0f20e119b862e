using FastLog.Schemas;
using FastLog.Schemas.Rest;
using FastLog.WebConsole.Sessions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>A subject with its latest version. The type is AVRO, PROTOBUF or JSON.</summary>
internal sealed record SubjectRow(string Subject, string Type, int Version, int Id);

/// <summary>One version of a subject, with the subject's other versions, its compatibility level and its mode.
/// Metadata and rules are JSON.</summary>
internal sealed record SchemaState(
    string Subject,
    int Version,
    int Id,
    string Type,
    string Text,
    IReadOnlyList<SchemaReference> References,
    IReadOnlyList<int> Versions,
    string Compatibility,
    string Mode,
    IReadOnlyList<int> DeletedVersions,
    string? Metadata,
    string? RuleSet);

/// <summary>A mode, such as READONLY.</summary>
internal sealed record ModeRequest(string Mode);

/// <summary>A schema to register.</summary>
internal sealed record SchemaRequest(string Type, string Text, List<SchemaReference>? References = null);

/// <summary>A compatibility level, such as BACKWARD.</summary>
internal sealed record CompatibilityRequest(string Level);

/// <summary>The schema registry, asked as the user. Subjects may hold any character, so they are in the query.
/// </summary>
internal static class SchemaApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/subjects", ListAsync);
        api.MapGet("/subject", DescribeAsync);
        api.MapPost("/subject", RegisterAsync);
        api.MapDelete("/subject", DeleteAsync);
        api.MapPut("/subject/compatibility", SetCompatibilityAsync);
        api.MapPut("/subject/mode", SetModeAsync);
        api.MapPost("/subject/check", CheckAsync);
        api.MapGet("/subject/referrers", ListReferrersAsync);
        api.MapGet("/schema-contexts", ListContextsAsync);
    }

    /// <summary>Lists subjects with their latest versions; with 'schemaId' the versions that have that schema.
    /// 'context' keeps to one context, and 'deleted' lists the deleted subjects instead.</summary>
    public static async Task<Paged<SubjectRow>> ListAsync(
        Session session,
        [AsParameters] PageQuery query,
        int? schemaId = null,
        string? context = null,
        bool deleted = false,
        CancellationToken cancellationToken = default)
    {
        var registry = RegistryOf(session);
        var prefix = string.IsNullOrEmpty(context) ? null : $":{context}:";
        var versions = schemaId is { } id
            ? await registry.ListUsesInAsync(prefix, id, cancellationToken)
            : (await SubjectsAsync(registry, prefix, deleted, cancellationToken))
                .Select(subject => new SubjectVersion(subject, SchemaRegistryClient.Latest));
        var page = query.Cut(versions.OrderBy(one => one.Subject, StringComparer.Ordinal), one => one.Subject);
        List<SubjectRow> rows = [];
        foreach (var (subject, version) in page.Items)
        {
            var found = await registry.GetVersionAsync(subject, version, deleted, cancellationToken);
            rows.Add(new(subject, found.Source.Type.Name(), found.Version, found.Id));
        }

        return page.With(rows);
    }

    /// <summary>Describes a version of a subject; unless 'version' says otherwise, the latest. With 'deleted', it
    /// may be a deleted one.</summary>
    public static async Task<SchemaState> DescribeAsync(
        Session session,
        string name,
        int version = SchemaRegistryClient.Latest,
        bool deleted = false,
        CancellationToken cancellationToken = default)
    {
        var registry = RegistryOf(session);
        var found = await registry.GetVersionAsync(name, version, deleted, cancellationToken);
        var all = await registry.ListVersionsAsync(found.Subject, deleted: true, cancellationToken);
        var live = await OrNoneAsync(registry.ListVersionsAsync(found.Subject, deleted: false, cancellationToken));
        return new(
            name,
            found.Version,
            found.Id,
            found.Source.Type.Name(),
            found.Source.Text,
            found.Source.References,
            live,
            (await registry.GetCompatibilityAsync(found.Subject, cancellationToken)).Name(),
            await registry.GetModeAsync(found.Subject, cancellationToken),
            [.. all.Except(live)],
            found.Metadata,
            found.RuleSet);
    }

    /// <summary>Lists the versions that refer to a version, for a page of their schemas.</summary>
    public static async Task<Paged<SubjectVersion>> ListReferrersAsync(
        Session session, string name, int version, [AsParameters] PageQuery query, CancellationToken cancellationToken)
    {
        var registry = RegistryOf(session);
        var page = query.Cut(await registry.ListReferencedByAsync(name, version, cancellationToken), id => $"{id}");
        List<SubjectVersion> rows = [];
        foreach (var id in page.Items)
        {
            rows.AddRange(await OrNoneAsync(registry.ListUsesInAsync(name, id, cancellationToken)));
        }

        return page.With(rows);
    }

    /// <summary>Lists the registry's contexts. The default one is a dot.</summary>
    public static Task<IReadOnlyList<string>> ListContextsAsync(Session session, CancellationToken cancellationToken) =>
        RegistryOf(session).ListContextsAsync(cancellationToken);

    /// <summary>Says whether a schema could be a subject's next version, and if not, why. Nothing is stored.</summary>
    public static async Task<CompatibilityResult> CheckAsync(Session session, string name, SchemaRequest schema)
    {
        var (source, registry) = (SourceOf(schema), RegistryOf(session));
        return await registry.FindBadDefaultAsync(name, source, session.Ended) is { } fault
            ? new(false, [$"Invalid schema: {fault}"])
            : await registry.CheckAsync(name, source, cancellationToken: session.Ended);
    }

    /// <summary>Registers a schema as a subject's next version, if it is compatible, and gives its id.</summary>
    public static async Task<int> RegisterAsync(Session session, string name, SchemaRequest schema)
    {
        var (source, registry) = (SourceOf(schema), RegistryOf(session));
        return await registry.FindBadDefaultAsync(name, source, session.Ended) is { } fault
            ? throw new ApiException(StatusCodes.Status422UnprocessableEntity, $"Invalid schema: {fault}")
            : await registry.RegisterAsync(name, source, cancellationToken: session.Ended);
    }

    /// <summary>Sets a subject's mode.</summary>
    public static async Task<NoContent> SetModeAsync(Session session, string name, ModeRequest change)
    {
        await RegistryOf(session).SetModeAsync(name, change.Mode, session.Ended);
        return TypedResults.NoContent();
    }

    /// <summary>Deletes a subject, or one 'version' of it, softly: records can still be decoded.</summary>
    public static async Task<NoContent> DeleteAsync(Session session, string name, int? version = null)
    {
        // The registry would take -1 for whichever version is the latest.
        ApiException.Require(version is not < 1, "'version' must be 1 or more.");
        var registry = RegistryOf(session);
        await (version is { } one
            ? registry.DeleteVersionAsync(name, one, cancellationToken: session.Ended)
            : (Task)registry.DeleteSubjectAsync(name, cancellationToken: session.Ended));
        return TypedResults.NoContent();
    }

    /// <summary>Sets a subject's compatibility level.</summary>
    public static async Task<NoContent> SetCompatibilityAsync(Session session, string name, CompatibilityRequest change)
    {
        ApiException.Require(
            Compatibility.TryParse(change.Level, out var level),
            "'level' must be NONE, or BACKWARD, FORWARD or FULL, with or without _TRANSITIVE.");
        await RegistryOf(session).SetCompatibilityAsync(name, level, session.Ended);
        return TypedResults.NoContent();
    }

    /// <summary>JSON as a key or a value, by the latest schema of a subject.</summary>
    public static async Task<byte[]> EncodeAsync(Session session, string subject, string json)
    {
        var registry = RegistryOf(session);
        var latest = await registry.GetVersionAsync(subject, cancellationToken: session.Ended);
        var schema = await registry.GetParsedInAsync(latest.Subject, latest.Id, session.Ended);
        return WireFormat.Frame(latest.Id, schema.FromJson(json));
    }

    private static SchemaSource SourceOf(SchemaRequest schema)
    {
        ApiException.Require(SchemaTypes.TryParse(schema.Type, out var type), "'type' must be AVRO, PROTOBUF or JSON.");
        ApiException.Require(schema.References?.Contains(null!) != true, "A reference cannot be null.");
        return new(type, schema.Text, schema.References ?? []);
    }

    private static async Task<IEnumerable<string>> SubjectsAsync(
        SchemaRegistryClient registry, string? prefix, bool deleted, CancellationToken cancellationToken)
    {
        var live = await registry.ListSubjectsAsync(prefix, deleted: false, cancellationToken);
        return deleted ? (await registry.ListSubjectsAsync(prefix, deleted, cancellationToken)).Except(live) : live;
    }

    /// <summary>Leaves out what is deleted, and what the user may not read.</summary>
    private static async Task<IReadOnlyList<T>> OrNoneAsync<T>(Task<IReadOnlyList<T>> listing)
    {
        try
        {
            return await listing;
        }
        catch (SchemaRegistryException e)
            when (e.Status is StatusCodes.Status403Forbidden or StatusCodes.Status404NotFound)
        {
            return [];
        }
    }

    private static SchemaRegistryClient RegistryOf(Session session) => session.Registry ?? throw new ApiException(
        StatusCodes.Status501NotImplemented,
        "The schema registry is off on this node. Set schema.registry.listeners=http://127.0.0.1:8081 to turn it on.");
}
