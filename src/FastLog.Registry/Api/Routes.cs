using System.Globalization;
using System.Text.Json.Nodes;
using FastLog.Registry.State;

namespace FastLog.Registry.Api;

/// <summary>Confluent's REST API. An answer that is a string is a schema's own text, and is sent bare.</summary>
internal static class Routes
{
    private static readonly string[] Methods = ["GET", "POST", "PUT", "DELETE"];

    public static Func<Call, Task<JsonNode>> Get(string method, string[] path) =>
        Find(method == "HEAD" ? "GET" : method, path)
        ?? throw (Methods.Any(other => Find(other, path) is not null)
            ? new RegistryException(RegistryError.MethodNotAllowed, "HTTP 405 Method Not Allowed")
            : new RegistryException(RegistryError.NoSuchRoute, "HTTP 404 Not Found"));

    private static Func<Call, Task<JsonNode>>? Find(string method, string[] path) => (method, path) switch
    {
        ("GET" or "POST", []) => _ => Task.FromResult<JsonNode>(new JsonObject()),
        ("GET", ["contexts"]) => SubjectRoutes.ListContextsAsync,
        (_, ["contexts", var context, not "contexts", ..]) => InContext(context, Find(method, path[2..])),

        ("GET", ["subjects"]) => SubjectRoutes.ListAsync,
        ("POST", ["subjects", var s]) => call => SubjectRoutes.LookUpAsync(call, s),
        ("DELETE", ["subjects", var s]) => call => SubjectRoutes.DeleteAsync(call, s),
        ("GET", ["subjects", var s, "metadata"]) => call => SubjectRoutes.FindByMetadataAsync(call, s),
        ("GET", ["subjects", var s, "versions"]) => call => SubjectRoutes.ListVersionsAsync(call, s),
        ("POST", ["subjects", var s, "versions"]) => call => SubjectRoutes.RegisterAsync(call, s),
        ("GET", ["subjects", var s, "versions", var v]) => call => SubjectRoutes.GetAsync(call, s, v, isBare: false),
        ("DELETE", ["subjects", var s, "versions", var v]) => call => SubjectRoutes.DeleteVersionAsync(call, s, v),
        ("GET", ["subjects", var s, "versions", var v, "schema"]) =>
            call => SubjectRoutes.GetAsync(call, s, v, isBare: true),
        ("GET", ["subjects", var s, "versions", var v, "referencedby"]) =>
            call => SubjectRoutes.ListReferringAsync(call, s, v),
        ("POST", ["compatibility", "subjects", var s, "versions", .. { Length: <= 1 } v]) =>
            call => SubjectRoutes.CheckAsync(call, s, v.FirstOrDefault()),

        ("GET", ["schemas"]) => SchemaRoutes.ListAsync,
        ("GET", ["schemas", "types"]) => _ => Task.FromResult<JsonNode>(new JsonArray("JSON", "PROTOBUF", "AVRO")),
        ("GET", ["schemas", "ids", var text, .. var view and ([] or ["schema" or "subjects" or "versions"])])
            when int.TryParse(text, CultureInfo.InvariantCulture, out var id) =>
            call => SchemaRoutes.ByIdAsync(call, id, view.FirstOrDefault()),
        ("GET", ["schemas", "guids", var text, .. var view and ([] or ["ids"])])
            when Guid.TryParse(text, out var guid) =>
            call => SchemaRoutes.ByGuidAsync(call, guid, view.FirstOrDefault()),

        ("GET", ["config", .. { Length: <= 1 } s]) => call => SettingRoutes.GetConfigAsync(call, PlaceOf(call, s)),
        ("PUT", ["config", .. { Length: <= 1 } s]) => call => SettingRoutes.SetConfigAsync(call, PlaceOf(call, s)),
        ("DELETE", ["config", .. { Length: <= 1 } s]) =>
            call => SettingRoutes.DeleteConfigAsync(call, PlaceOf(call, s)),
        ("GET", ["mode", .. { Length: <= 1 } s]) => call => SettingRoutes.GetModeAsync(call, PlaceOf(call, s)),
        ("PUT", ["mode", .. { Length: <= 1 } s]) => call => SettingRoutes.SetModeAsync(call, PlaceOf(call, s)),
        ("DELETE", ["mode", .. { Length: <= 1 } s]) => call => SettingRoutes.DeleteModeAsync(call, PlaceOf(call, s)),
        _ => null,
    };

    private static string? PlaceOf(Call call, string[] subject) =>
        call.Subject(subject.FirstOrDefault() ?? "") is { Length: > 0 } place ? place : null;

    private static Func<Call, Task<JsonNode>>? InContext(string name, Func<Call, Task<JsonNode>>? route)
    {
        return route is null ? null : Answer;

        Task<JsonNode> Answer(Call call)
        {
            Subjects.Check(name);
            call.Context = Subjects.ContextOf($":.{name.Trim(':').TrimStart('.')}:");
            return route(call);
        }
    }
}
