using System.Text;
using System.Text.Json;

namespace FastLog.Schemas.Rest;

/// <summary>
/// A client of Confluent's REST API, for FastLog's registry or another. Any thread may use it. Every method throws
/// <see cref="SchemaRegistryException"/> when the registry refuses or cannot be reached.
/// </summary>
/// <param name="options">Where the registry is.</param>
public sealed partial class SchemaRegistryClient(SchemaRegistryOptions options) : IDisposable
{
    /// <summary>The version number that stands for a subject's latest version.</summary>
    public const int Latest = -1;

    private readonly RegistryConnection _connection = new(options);

    /// <summary>Closes the connections.</summary>
    public void Dispose() => _connection.Dispose();

    /// <summary>The names of the subjects, with <paramref name="deleted"/> also of the soft-deleted ones.</summary>
    public Task<IReadOnlyList<string>> ListSubjectsAsync(
        string? prefix = null, bool deleted = false, CancellationToken cancellationToken = default) =>
        GetAsync(
            $"subjects?deleted={Flag(deleted)}{Prefix(prefix)}", Each(name => name.GetString()!), cancellationToken);

    /// <summary>The latest version of each subject.</summary>
    public Task<IReadOnlyList<RegisteredSchema>> ListLatestAsync(
        string? prefix = null, CancellationToken cancellationToken = default) =>
        GetAsync($"schemas?latestOnly=true{Prefix(prefix)}", Each(ReadRegistered), cancellationToken);

    /// <summary>The version numbers of a subject.</summary>
    public Task<IReadOnlyList<int>> ListVersionsAsync(
        string subject, bool deleted = false, CancellationToken cancellationToken = default) =>
        GetAsync($"{Route(subject)}/versions?deleted={Flag(deleted)}", Each(ReadNumber), cancellationToken);

    /// <summary>One version of a subject.</summary>
    public Task<RegisteredSchema> GetVersionAsync(
        string subject, int version = Latest, bool deleted = false, CancellationToken cancellationToken = default) =>
        GetAsync($"{Route(subject, version)}?deleted={Flag(deleted)}", ReadRegistered, cancellationToken);

    /// <summary>The schema that has an id.</summary>
    public Task<SchemaSource> GetByIdAsync(int id, CancellationToken cancellationToken = default) =>
        GetAsync(FormattableString.Invariant($"schemas/ids/{id}"), ReadSource, cancellationToken);

    /// <summary>The versions that have the schema with an id.</summary>
    public Task<IReadOnlyList<SubjectVersion>> ListUsesAsync(int id, CancellationToken cancellationToken = default) =>
        ListUsesInAsync(null, id, cancellationToken);

    /// <summary>The versions that have the schema with an id, in the context of a subject.</summary>
    public Task<IReadOnlyList<SubjectVersion>> ListUsesInAsync(
        string? subject, int id, CancellationToken cancellationToken = default) =>
        GetAsync($"schemas/ids/{id}/versions{In(subject)}", Each(ReadVersion), cancellationToken);

    /// <summary>The names of the contexts. That of the default context is a dot.</summary>
    public Task<IReadOnlyList<string>> ListContextsAsync(CancellationToken cancellationToken = default) =>
        GetAsync("contexts", Each(name => name.GetString()!), cancellationToken);

    /// <summary>The ids of the schemas that refer to a version.</summary>
    public Task<IReadOnlyList<int>> ListReferencedByAsync(
        string subject, int version, CancellationToken cancellationToken = default) =>
        GetAsync($"{Route(subject, version)}/referencedby", Each(ReadNumber), cancellationToken);

    /// <summary>Makes a schema the next version of a subject, unless the subject has it. Returns its id.</summary>
    public Task<int> RegisterAsync(
        string subject, SchemaSource source, bool normalize = false, CancellationToken cancellationToken = default) =>
        PostAsync(
            $"{Route(subject)}/versions{Normalize(normalize)}",
            source,
            json => json.GetProperty("id").GetInt32(),
            cancellationToken);

    /// <summary>Finds the version of a subject that has a schema.</summary>
    public Task<RegisteredSchema> LookUpAsync(
        string subject, SchemaSource source, bool normalize = false, CancellationToken cancellationToken = default) =>
        PostAsync(Route(subject) + Normalize(normalize), source, ReadRegistered, cancellationToken);

    /// <summary>Holds a schema against one version, or without one against those that registering would.</summary>
    public Task<CompatibilityResult> CheckAsync(
        string subject, SchemaSource source, int? version = null, CancellationToken cancellationToken = default) =>
        PostAsync(
            $"compatibility/{(version is { } one ? Route(subject, one) : Route(subject) + "/versions")}?verbose=true",
            source,
            json => new CompatibilityResult(
                json.GetProperty("is_compatible").GetBoolean(), Items(json, "messages", text => text.ToString())),
            cancellationToken);

    /// <summary>Deletes a subject, and returns its versions. Only a soft-deleted one can go permanently.</summary>
    public Task<IReadOnlyList<int>> DeleteSubjectAsync(
        string subject, bool permanent = false, CancellationToken cancellationToken = default) =>
        DeleteAsync($"{Route(subject)}?permanent={Flag(permanent)}", Each(ReadNumber), cancellationToken);

    /// <summary>Deletes a version, and returns its number. Only a soft-deleted one can go permanently.</summary>
    public Task<int> DeleteVersionAsync(
        string subject, int version, bool permanent = false, CancellationToken cancellationToken = default) =>
        DeleteAsync($"{Route(subject, version)}?permanent={Flag(permanent)}", ReadNumber, cancellationToken);

    /// <summary>The level that is in force for a subject, or without one the global level.</summary>
    public Task<CompatibilityLevel> GetCompatibilityAsync(
        string? subject = null, CancellationToken cancellationToken = default) =>
        GetAsync(
            ConfigRoute(subject) + "?defaultToGlobal=true",
            json => Compatibility.TryParse(json.FindText("compatibilityLevel"), out var level)
                ? level
                : throw new FormatException("no compatibility level"),
            cancellationToken);

    /// <summary>Sets the level of a subject, or without one the global level.</summary>
    public Task SetCompatibilityAsync(
        string? subject, CompatibilityLevel level, CancellationToken cancellationToken = default) =>
        _connection.SendAsync(
            HttpMethod.Put,
            ConfigRoute(subject),
            $$"""{"compatibility":"{{level.Name()}}"}""",
            _ => true,
            cancellationToken);

    /// <summary>Deletes the configuration of a subject, or without one the global configuration.</summary>
    public Task ResetCompatibilityAsync(string? subject, CancellationToken cancellationToken = default) =>
        DeleteAsync(ConfigRoute(subject), _ => true, cancellationToken);

    /// <summary>The mode that is in force for a subject, such as READWRITE.</summary>
    public Task<string> GetModeAsync(string subject, CancellationToken cancellationToken = default) => GetAsync(
        $"mode/{Escaped(subject)}?defaultToGlobal=true", json => $"{json.GetProperty("mode")}", cancellationToken);

    /// <summary>Sets the mode of a subject.</summary>
    public Task SetModeAsync(string subject, string mode, CancellationToken cancellationToken = default) =>
        _connection.SendAsync(
            HttpMethod.Put,
            "mode/" + Escaped(subject),
            new StringBuilder("{").AppendKey("mode").AppendQuoted(mode).Append('}').ToString(),
            _ => true,
            cancellationToken);

    private static string In(string? subject) => subject is null ? "" : "?subject=" + Uri.EscapeDataString(subject);

    private static string Flag(bool value) => value ? "true" : "false";

    /// <summary>Without the parameter, the subject's own setting decides.</summary>
    private static string Normalize(bool value) => value ? "?normalize=true" : "";

    private static string Prefix(string? prefix) =>
        prefix is null ? "" : "&subjectPrefix=" + Uri.EscapeDataString(prefix);

    private static string Route(string subject) => "subjects/" + Escaped(subject);

    private static string Route(string subject, int version) =>
        $"{Route(subject)}/versions/{(version == Latest ? "latest" : version)}";

    private static string ConfigRoute(string? subject) => subject is null ? "config" : "config/" + Escaped(subject);

    /// <summary>A server would take these names as steps of the path, and answer for another route.</summary>
    private static string Escaped(string subject) => subject is "" or "." or ".."
        ? throw new SchemaRegistryException(422, 42208, $"\"{subject}\" cannot be the name of a subject")
        : Uri.EscapeDataString(subject);

    private static Func<JsonElement, IReadOnlyList<T>> Each<T>(Func<JsonElement, T> read) =>
        json => [.. json.EnumerateArray().Select(read)];

    private static IReadOnlyList<T> Items<T>(JsonElement json, string key, Func<JsonElement, T> read) =>
        json.Find(key) is { ValueKind: JsonValueKind.Array } array ? Each(read)(array) : [];

    private static int ReadNumber(JsonElement json) => json.GetInt32();

    private static SubjectVersion ReadVersion(JsonElement json) =>
        new(json.GetProperty("subject").ToString(), json.GetProperty("version").GetInt32());

    private static SchemaSource ReadSource(JsonElement json) => new(
        SchemaTypes.TryParse(json.FindText("schemaType"), out var type)
            ? type
            : throw new FormatException("schemaType"),
        json.GetProperty("schema").ToString(),
        Items(json, "references", item => new SchemaReference(
            item.GetProperty("name").ToString(), ReadVersion(item).Subject, ReadVersion(item).Version)));

    private static RegisteredSchema ReadRegistered(JsonElement json) =>
        new(ReadVersion(json).Subject, ReadVersion(json).Version, json.GetProperty("id").GetInt32(), ReadSource(json))
        {
            Metadata = ObjectText(json, "metadata"),
            RuleSet = ObjectText(json, "ruleSet"),
        };

    private static string? ObjectText(JsonElement json, string key) =>
        json.Find(key) is { ValueKind: JsonValueKind.Object } found ? found.GetRawText() : null;

    private Task<T> GetAsync<T>(string path, Func<JsonElement, T> read, CancellationToken cancellationToken) =>
        _connection.SendAsync(HttpMethod.Get, path, null, read, cancellationToken);

    private Task<T> DeleteAsync<T>(string path, Func<JsonElement, T> read, CancellationToken cancellationToken) =>
        _connection.SendAsync(HttpMethod.Delete, path, null, read, cancellationToken);

    private Task<T> PostAsync<T>(
        string path, SchemaSource source, Func<JsonElement, T> read, CancellationToken cancellationToken)
    {
        var body = new StringBuilder("{").AppendKey("schema").AppendQuoted(source.Text)
            .AppendKey("schemaType").AppendQuoted(source.Type.Name())
            .AppendKey("references").Append('[');
        foreach (var (name, subject, version) in source.References)
        {
            body.AppendComma().Append('{').AppendKey("name").AppendQuoted(name)
                .AppendKey("subject").AppendQuoted(subject)
                .AppendKey("version").AppendNumber(version).Append('}');
        }

        return _connection.SendAsync(HttpMethod.Post, path, body.Append("]}").ToString(), read, cancellationToken);
    }
}
