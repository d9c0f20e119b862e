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

/// <summary>One version of a subject, the subject's other versions and its compatibility level.</summary>
internal sealed record SchemaState(
    string Subject,
    int Version,
    int Id,
    string Type,
    string Text,
    IReadOnlyList<SchemaReference> References,
    IReadOnlyList<int> Versions,
    string Compatibility);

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
    }

    /// <summary>Lists subjects with their latest versions; with 'schemaId' the versions that have that schema.
    /// </summary>
    public static async Task<Paged<SubjectRow>> ListAsync(
        Session session,
        [AsParameters] PageQuery query,
        int? schemaId = null,
        CancellationToken cancellationToken = default)
    {
        var registry = RegistryOf(session);
        var versions = schemaId is { } id
            ? await registry.ListUsesAsync(id, cancellationToken)
            : (await registry.ListSubjectsAsync(cancellationToken: cancellationToken))
                .Select(subject => new SubjectVersion(subject, SchemaRegistryClient.Latest));
        var page = query.Cut(versions.OrderBy(one => one.Subject, StringComparer.Ordinal), one => one.Subject);
        List<SubjectRow> rows = [];
        foreach (var (subject, version) in page.Items)
        {
            var found = await registry.GetVersionAsync(subject, version, cancellationToken: cancellationToken);
            rows.Add(new(subject, found.Source.Type.Name(), found.Version, found.Id));
        }

        return page.With(rows);
    }

    /// <summary>Describes a version of a subject; unless 'version' says otherwise, the latest.</summary>
    public static async Task<SchemaState> DescribeAsync(
        Session session,
        string name,
        int version = SchemaRegistryClient.Latest,
        CancellationToken cancellationToken = default)
    {
        var registry = RegistryOf(session);
        var found = await registry.GetVersionAsync(name, version, cancellationToken: cancellationToken);
        return new(
            name,
            found.Version,
            found.Id,
            found.Source.Type.Name(),
            found.Source.Text,
            found.Source.References,
            await registry.ListVersionsAsync(name, cancellationToken: cancellationToken),
            (await registry.GetCompatibilityAsync(name, cancellationToken)).Name());
    }

    /// <summary>Registers a schema as a subject's next version, if it is compatible, and gives its id.</summary>
    public static Task<int> RegisterAsync(Session session, string name, SchemaRequest schema)
    {
        ApiException.Require(SchemaTypes.TryParse(schema.Type, out var type), "'type' must be AVRO, PROTOBUF or JSON.");
        ApiException.Require(schema.References?.Contains(null!) != true, "A reference cannot be null.");
        return RegistryOf(session).RegisterAsync(
            name, new(type, schema.Text, schema.References ?? []), cancellationToken: session.Ended);
    }

    /// <summary>Deletes a subject, or one 'version' of it, softly: records can still be decoded.</summary>
    public static async Task<NoContent> DeleteAsync(Session session, string name, int? version = null)
    {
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
        return await registry.EncodeAsync(latest.Id, json, cancellationToken: session.Ended);
    }

    private static SchemaRegistryClient RegistryOf(Session session) => session.Registry ?? throw new ApiException(
        StatusCodes.Status501NotImplemented,
        "The schema registry is off on this node. Set schema.registry.listeners=http://127.0.0.1:8081 to turn it on.");
}
