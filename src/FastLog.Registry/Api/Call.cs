using System.Globalization;
using System.Text.Json.Nodes;
using FastLog.Registry.State;
using FastLog.Registry.Store;
using Microsoft.AspNetCore.Http;

namespace FastLog.Registry.Api;

/// <summary>One request, as its route sees it.</summary>
/// <param name="Store">The schemas.</param>
/// <param name="Rights">What its sender may do.</param>
/// <param name="Query">Its parameters.</param>
/// <param name="Body">Its JSON; empty when it has none.</param>
/// <param name="Aborted">Tells that the sender is gone.</param>
internal sealed record Call(
    SchemaStore Store, Rights Rights, IQueryCollection Query, JsonObject Body, CancellationToken Aborted)
{
    /// <summary>The context of subjects that name none: that of a path under <c>/contexts/NAME</c>.</summary>
    public string Context { get; set; } = Subjects.DefaultContext;

    /// <summary>Whether it has led to a change, which is logged.</summary>
    public bool HasChanged { get; private set; }

    public bool WithDeleted => Flag("deleted") || Flag("deletedOnly");

    public static int VersionOf(string text) =>
        text.Trim() is "latest" or "-1" ? RegistryState.Latest
        : int.TryParse(text, CultureInfo.InvariantCulture, out var version) && version > 0 ? version
        : throw new RegistryException(
            RegistryError.InvalidVersion,
            $"The specified version '{text}' is not a valid version id. Allowed values are between [1, 2^31-1] and the "
            + "string \"latest\"");

    public string? Text(string name) => Query[name] is [{ Length: > 0 } first, ..] ? first : null;

    // The .NET and Python clients write True.
    public bool Flag(string name) => string.Equals(Text(name), "true", StringComparison.OrdinalIgnoreCase);

    public string Subject(string name)
    {
        Subjects.Check(name);
        return Subjects.Qualify(name, Context);
    }

    /// <summary>The part of a list that offset and limit ask for.</summary>
    public JsonArray Page<T>(IEnumerable<T> items, Func<T, JsonNode?> show) => Json.ArrayOf(
        items.Skip(Number("offset")).Take(Number("limit") is > 0 and var limit ? limit : int.MaxValue), show);

    /// <summary>A schema with its id, in the format that is asked for.</summary>
    public JsonObject Show(RegistryState state, StoredSchema schema)
    {
        var json = new JsonObject
        {
            ["subject"] = schema.Subject,
            ["version"] = schema.Version,
            ["id"] = schema.Id,
            ["guid"] = schema.Guid.ToString(),
        };
        return schema.Content.AddTo(json).With("schema", TextOf(state, schema))
            .With("deleted", WithDeleted && schema.IsDeleted ? true : null);
    }

    public string TextOf(RegistryState state, StoredSchema schema) => Text("format") is { } format
        ? state.Parse(schema.Content.Source, schema.Subject).Format(format)
        : schema.Content.Source.Text;

    /// <summary>Makes an answer with schemas in it. Only one in another format has to wait for a turn.</summary>
    public Task<JsonNode> FormatAsync(Func<JsonNode> answer) =>
        Text("format") is null ? Task.FromResult(answer()) : ParseAsync(answer);

    public Task<T> ParseAsync<T>(Func<T> work) => Store.ParseAsync(work, Aborted);

    public Task<RegistryState> ReadAsync() => Store.ReadAsync(Aborted);

    public Task<T> WriteAsync<T>(Func<RegistryState, Change<T>> decide) => Store.WriteAsync(
        state =>
        {
            var change = decide(state);
            HasChanged = change.Records.Count > 0;
            return change;
        },
        Aborted);

    private int Number(string name) => Text(name) is not { } text ? 0
        : int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number
        : throw new RegistryException(RegistryError.BadRequest, $"The parameter {name} must be an integer.");
}
