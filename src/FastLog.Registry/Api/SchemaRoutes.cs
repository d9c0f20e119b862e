using System.Text.Json.Nodes;
using FastLog.Registry.State;

namespace FastLog.Registry.Api;

/// <summary>What is under <c>/schemas</c>.</summary>
internal static class SchemaRoutes
{
    public static async Task<JsonNode> ListAsync(Call call)
    {
        var state = await call.ReadAsync();
        var count = call.Flag("latestOnly") ? 1 : int.MaxValue;
        return await call.FormatAsync(() => call.Page(
            SubjectRoutes.Listed(call, state)
                .SelectMany(subject => state.VersionsOf(subject, call.WithDeleted).TakeLast(count)),
            schema => call.Show(state, schema)));
    }

    public static Task<JsonNode> ByIdAsync(Call call, int id, string? view)
    {
        var subject = call.Subject(call.Text("subject") ?? "");
        return AnswerAsync(call, state => state.WithId(id, subject), view);
    }

    public static Task<JsonNode> ByGuidAsync(Call call, Guid guid, string? view) =>
        AnswerAsync(call, state => [.. state.ByGuid.GetValueOrDefault(guid, [])], view);

    private static async Task<JsonNode> AnswerAsync(
        Call call, Func<RegistryState, List<StoredSchema>> find, string? view)
    {
        // What an id stands for never changes, so consumers go on reading while _schemas has no leader.
        var state = call.Store.State;
        if (view is not (null or "schema") || !find(state).Exists(one => call.Rights.MayRead(state, one.Subject)))
        {
            state = await call.ReadAsync();
        }

        var uses = find(state);
        var readable = uses.FindAll(schema => call.Rights.MayRead(state, schema.Subject));
        if (readable.Count == 0)
        {
            readable.Add(uses.FirstOrDefault() ?? throw RegistryException.NoSchema());
            call.Rights.RequireRead(state, readable[0].Subject);
        }

        // The subject tells a client in which context the references are.
        var isInContext = Subjects.ContextOf(readable[0].Subject) != Subjects.DefaultContext;
        var listed = readable.Where(schema => call.WithDeleted || !schema.IsDeleted);
        return await call.FormatAsync(() => view switch
        {
            "schema" => call.TextOf(state, readable[0]),
            "subjects" => call.Page(listed.Select(schema => schema.Subject).Distinct(), subject => subject),
            "versions" => call.Page(
                listed, schema => new JsonObject { ["subject"] = schema.Subject, ["version"] = schema.Version }),
            "ids" => call.Page(
                readable.Select(schema => (Context: Subjects.ContextOf(schema.Subject), schema.Id)).Distinct(),
                use => new JsonObject { ["context"] = use.Context, ["id"] = use.Id }),
            _ => readable[0].Content.AddTo([]).With("schema", call.TextOf(state, readable[0]))
                .With("subject", isInContext ? readable[0].Subject : null)
                .With("maxId", call.Flag("fetchMaxId") ? state.HighestId : null),
        });
    }
}
