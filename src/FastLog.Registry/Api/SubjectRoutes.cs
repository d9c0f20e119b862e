using System.Text.Json.Nodes;
using FastLog.Registry.Rules;
using FastLog.Registry.State;
using FastLog.Schemas;
using FastLog.Security.Authorization;

namespace FastLog.Registry.Api;

/// <summary>What is under <c>/subjects</c>, <c>/compatibility</c> and <c>/contexts</c>.</summary>
internal static class SubjectRoutes
{
    public static async Task<JsonNode> ListAsync(Call call)
    {
        var state = await call.ReadAsync();
        var (withDeleted, isDeletedOnly) = (call.WithDeleted, call.Flag("deletedOnly"));
        return call.Page(
            Listed(call, state).Where(subject => state.VersionsOf(subject).Exists(schema => !schema.IsDeleted)
                ? !isDeletedOnly
                : withDeleted),
            subject => subject);
    }

    public static async Task<JsonNode> ListContextsAsync(Call call) => call.Page(
        Listed(call, await call.ReadAsync()).Select(Subjects.ContextOf).Append(Subjects.DefaultContext).Distinct()
            .Order(StringComparer.Ordinal),
        context => context);

    public static async Task<JsonNode> ListVersionsAsync(Call call, string name)
    {
        var (state, subject) = await OpenAsync(call, name);
        state.Get(subject, RegistryState.Latest, call.WithDeleted);
        return call.Page(
            state.VersionsOf(subject, call.WithDeleted).Where(schema => schema.IsDeleted || !call.Flag("deletedOnly")),
            schema => schema.Version);
    }

    public static async Task<JsonNode> GetAsync(Call call, string name, string version, bool isBare)
    {
        var number = Call.VersionOf(version);
        var (state, subjects) = await OpenNamesakesAsync(call, name);
        var schema = subjects.Select(subject => state.Find(subject, number, call.WithDeleted))
            .FirstOrDefault(found => found is not null) ?? state.Get(subjects[0], number, call.WithDeleted);
        return await call.FormatAsync(() => isBare ? call.TextOf(state, schema) : call.Show(state, schema));
    }

    public static async Task<JsonNode> ListReferringAsync(Call call, string name, string version)
    {
        var number = Call.VersionOf(version);
        var (state, subject) = await OpenAsync(call, name);
        var referring = state.Referring(state.Get(subject, number, withDeleted: number != RegistryState.Latest));
        return call.Page(
            referring.Where(schema => !schema.IsDeleted).Select(schema => schema.Id).Distinct().Order(), id => id);
    }

    public static async Task<JsonNode> FindByMetadataAsync(Call call, string name)
    {
        var (state, subject) = await OpenAsync(call, name);
        state.Get(subject, RegistryState.Latest, call.WithDeleted);
        var wanted = call.Query["key"].Zip(call.Query["value"]).ToList();
        var found = state.VersionsOf(subject, call.WithDeleted).FindLast(
            schema => wanted.TrueForAll(pair => schema.Content.Property(pair.First ?? "") == pair.Second));
        return await call.FormatAsync(() => call.Show(state, found ?? throw RegistryException.NoSchema()));
    }

    public static async Task<JsonNode> LookUpAsync(Call call, string name)
    {
        var content = SchemaContent.Read(call.Body);
        var (state, subjects) = await OpenNamesakesAsync(call, name);
        state.Get(subjects[0], RegistryState.Latest, call.WithDeleted);
        return await call.ParseAsync(() => call.Show(
            state,
            subjects.Select(FindIn).FirstOrDefault(found => found is not null) ?? throw RegistryException.NoSchema()));

        StoredSchema? FindIn(string subject)
        {
            try
            {
                return CandidateOf(call, state, subject, content).LookUp(call.WithDeleted);
            }
            catch (Exception e) when (subjects.Count > 1
                && e is SchemaException or RegistryException { Error: RegistryError.InvalidSchema })
            {
                // Its references may be those of another context.
                return null;
            }
        }
    }

    public static async Task<JsonNode> CheckAsync(Call call, string name, string? version)
    {
        var content = SchemaContent.Read(call.Body);
        var number = version is null ? (int?)null : Call.VersionOf(version);
        var (state, subject) = await OpenAsync(call, name);
        var only = number is { } given ? state.Find(subject, given, withDeleted: false) : null;
        if (only is null && number > 0)
        {
            throw RegistryException.NoVersion(number.Value);
        }

        var faults = await call.ParseAsync(() => CandidateOf(call, state, subject, content).Check(only));
        return new JsonObject { ["is_compatible"] = faults.Count == 0 }
            .With("messages", call.Flag("verbose") || faults.Count > 0 ? Json.ArrayOf(faults, fault => fault) : null);
    }

    public static async Task<JsonNode> RegisterAsync(Call call, string name)
    {
        if (call.Body["schemaTagsToAdd"] is JsonArray { Count: > 0 }
            || call.Body["schemaTagsToRemove"] is JsonArray { Count: > 0 })
        {
            throw new RegistryException(
                RegistryError.NotPermitted,
                "This registry does not edit tags. Write them into the schema or its metadata, and leave out "
                + "schemaTagsToAdd and schemaTagsToRemove.");
        }

        // Clients send 0 for no version, and -1 for no id.
        var id = call.Body.Number("id") is > 0 and var given ? given : (int?)null;
        var version = call.Body.Number("version") is (> 0 or RegistryState.Latest) and var number ? number : (int?)null;
        if ((call.Body["metadata"] ?? call.Body["ruleSet"] ?? version) is not null)
        {
            // Without a schema, the request changes the contract of the latest one.
            call.Body["schema"] ??= "";
        }

        var content = SchemaContent.Read(call.Body);
        return await call.WriteAsync(state =>
        {
            var subject = state.Resolve(call.Subject(name));
            call.Rights.Require(AclOperation.Write, subject);
            RequireReferences(call, state, subject, content.Source);
            var change = new Registration(subject, content, call.Flag("normalize"), id, version)
            {
                InheritsTags = call.Body.Flag("propagateSchemaTags") == true,
            }.Decide(state);
            return new Change<JsonNode>(call.Show(state, change.Answer), change.Records);
        });
    }

    public static async Task<JsonNode> DeleteAsync(Call call, string name)
    {
        var subject = call.Subject(name);
        call.Rights.Require(AclOperation.Delete, subject);
        var versions = await call.WriteAsync(state => Deletion.OfSubject(state, subject, call.Flag("permanent")));
        return Json.ArrayOf(versions, version => version);
    }

    public static async Task<JsonNode> DeleteVersionAsync(Call call, string name, string version)
    {
        var (subject, number) = (call.Subject(name), Call.VersionOf(version));
        call.Rights.Require(AclOperation.Delete, subject);
        return await call.WriteAsync(state => Deletion.OfVersion(state, subject, number, call.Flag("permanent")));
    }

    /// <summary>The subjects that subjectPrefix asks for and the sender may read.</summary>
    public static IEnumerable<string> Listed(Call call, RegistryState state)
    {
        var prefix = call.Context == Subjects.DefaultContext
            ? call.Text("subjectPrefix") ?? ":*:"
            : call.Subject(call.Text("subjectPrefix") ?? "");
        return state.BySubject.Keys.Where(
            subject => Subjects.HasPrefix(subject, prefix) && call.Rights.MayRead(state, subject));
    }

    private static async Task<(RegistryState State, string Subject)> OpenAsync(Call call, string name)
    {
        var state = await call.ReadAsync();
        var subject = state.Resolve(call.Subject(name));
        call.Rights.RequireRead(state, subject);
        return (state, subject);
    }

    /// <summary>Serializers name subjects without a context, also those that a schema in a context refers to.</summary>
    private static async Task<(RegistryState State, List<string> Subjects)> OpenNamesakesAsync(Call call, string name)
    {
        var state = await call.ReadAsync();
        var subject = state.Resolve(call.Subject(name));
        var subjects = state.Namesakes(subject)
            .Where(one => state.Find(one, RegistryState.Latest, call.WithDeleted) is not null)
            .Where(one => call.Rights.MayRead(state, one))
            .DefaultIfEmpty(subject).ToList();
        call.Rights.RequireRead(state, subjects[0]);
        return (state, subjects);
    }

    private static Candidate CandidateOf(Call call, RegistryState state, string subject, SchemaContent content)
    {
        RequireReferences(call, state, subject, content.Source);
        return new Candidate(state, subject, content, call.Flag("normalize"));
    }

    // Else a reference would be a way to read any subject.
    private static void RequireReferences(Call call, RegistryState state, string subject, SchemaSource source)
    {
        foreach (var reference in source.References)
        {
            call.Rights.RequireRead(state, Subjects.Qualify(reference.Subject, Subjects.ContextOf(subject)));
        }
    }
}
