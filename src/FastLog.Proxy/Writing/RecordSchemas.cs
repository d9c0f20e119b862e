using System.Collections.Concurrent;
using FastLog.Broker.Authorization;
using FastLog.Proxy.Bodies;
using FastLog.Schemas;
using FastLog.Schemas.Rest;

namespace FastLog.Proxy.Writing;

/// <summary>A schema that records are written with.</summary>
/// <param name="Parsed">The schema.</param>
/// <param name="Subject">Where it is registered, or is to be.</param>
/// <param name="Source">Its text, if it is not registered yet.</param>
/// <param name="Id">Its id, once it is registered.</param>
/// <param name="Version">Its version in the subject, once it is registered.</param>
internal sealed record FoundSchema(ParsedSchema Parsed, string Subject, SchemaSource? Source, int Id, int Version)
{
    public DataFormat Format => Parsed.Type switch
    {
        SchemaType.Avro => DataFormat.Avro,
        SchemaType.Protobuf => DataFormat.Protobuf,
        _ => DataFormat.JsonSchema,
    };
}

/// <summary>Finds and registers schemas in the node's registry, with the rights of the caller.</summary>
/// <param name="askRegistry">The way to the registry, as a user; null if it is off.</param>
/// <param name="time">The clock.</param>
internal sealed class RecordSchemas(Func<HttpUser, HttpMessageHandler>? askRegistry, TimeProvider time) : IDisposable
{
    private const int RememberedMax = 1000;
    private const int RememberedCharsMax = 16 * 1024;

    // Each question takes the registry to the leader of _schemas. For so long a new latest version goes unnoticed.
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<(Requester, string, SchemaChoice), (FoundSchema Schema, long At)> _found = [];
    private readonly SemaphoreSlim _parsing = new(1);

    // It parses each id once for all callers.
    private readonly SchemaRegistryClient? _own = askRegistry is null ? null : ClientOf(askRegistry(HttpUser.Node));

    /// <summary>Finds a schema, and registers nothing.</summary>
    /// <exception cref="ProxyException">It is missing or invalid, or the caller may not read it.</exception>
    public async ValueTask<FoundSchema> FindAsync(HttpUser user, string topic, bool isKey, SchemaChoice choice)
    {
        var key = (user.Who, WireFormat.Subject(topic, isKey), choice);
        if (_found.TryGetValue(key, out var known) && time.GetElapsedTime(known.At) < Lifetime)
        {
            return known.Schema;
        }

        var found = await AskAsync(user, client => FindAsync(client, topic, isKey, choice));
        if (choice.Format is { } format && format != found.Format)
        {
            throw new ProxyException(
                ProxyError.InvalidSchema, $"The schema is of the type {found.Format}, but the request says {format}.");
        }

        if (found.Source is null && (choice.Text?.Length ?? 0) <= RememberedCharsMax)
        {
            if (_found.Count >= RememberedMax)
            {
                _found.Clear();
            }

            _found[key] = (found, time.GetTimestamp());
        }

        return found;
    }

    /// <summary>Registers a schema that <see cref="FindAsync(HttpUser, string, bool, SchemaChoice)"/> did not find.
    /// </summary>
    /// <exception cref="ProxyException">The registry refuses it.</exception>
    public Task<FoundSchema> RegisterAsync(HttpUser user, FoundSchema schema) => AskAsync(user, async client =>
    {
        var id = await client.RegisterAsync(schema.Subject, schema.Source!);
        return await ByIdAsync(client, schema.Subject, id);
    });

    public void Dispose()
    {
        _own?.Dispose();
        _parsing.Dispose();
    }

    private static SchemaRegistryClient ClientOf(HttpMessageHandler handler) =>
        new(new() { Urls = [new Uri("http://this-broker")], Handler = handler });

    private static string SubjectOf(string topic, bool isKey, SchemaChoice choice, ParsedSchema? schema) =>
        choice.Subject ?? choice.Rule switch
        {
            SubjectRule.TopicName => WireFormat.Subject(topic, isKey),
            _ when schema?.Name is null => throw new SchemaException("it has no name that a subject could be made of"),
            SubjectRule.RecordName => schema.Name,
            _ => $"{topic}-{schema.Name}",
        };

    private async Task<FoundSchema> AskAsync(HttpUser user, Func<SchemaRegistryClient, Task<FoundSchema>> ask)
    {
        using var client = ClientOf(askRegistry?.Invoke(user) ?? throw new ProxyException(
            ProxyError.InvalidPayload,
            "The record needs a schema, but this node's registry is off (schema.registry.listeners). In version 3, a "
            + "key or a value without a schema needs a \"type\": BINARY, JSON or STRING."));
        try
        {
            return await ask(client);
        }
        catch (SchemaException e)
        {
            throw new ProxyException(ProxyError.InvalidSchema, $"Invalid schema: {e.Message}");
        }
        catch (SchemaRegistryException e)
        {
            var error = e.Status switch
            {
                403 => ProxyError.Forbidden,
                0 or >= 500 => ProxyError.RetriableKafkaError,
                _ => ProxyError.InvalidSchema,
            };
            throw new ProxyException(error, $"The schema registry says: {e.Message}");
        }
    }

    private async Task<FoundSchema> FindAsync(
        SchemaRegistryClient client, string topic, bool isKey, SchemaChoice choice)
    {
        var needsName = choice is { Subject: null, Rule: not SubjectRule.TopicName };
        if (choice.Id is { } id)
        {
            // The caller's own client asks first, so that no name gets out of a schema that it may not read.
            _ = needsName ? await client.GetByIdAsync(id) : null;
            var named = needsName ? await _own!.GetParsedAsync(id) : null;
            return await ByIdAsync(client, SubjectOf(topic, isKey, choice, named), id);
        }

        if (choice.Text is not { } text)
        {
            var version = choice.Version ?? SchemaRegistryClient.Latest;
            return await OfAsync(await client.GetVersionAsync(SubjectOf(topic, isKey, choice, null), version));
        }

        var type = choice.Format switch
        {
            DataFormat.Avro => SchemaType.Avro,
            DataFormat.Protobuf => SchemaType.Protobuf,
            _ => SchemaType.Json,
        };
        var source = new SchemaSource(type, text);
        var parsed = needsName ? await ParseAsync(source) : null;
        var subject = SubjectOf(topic, isKey, choice, parsed);
        try
        {
            return await OfAsync(await client.LookUpAsync(subject, source));
        }
        catch (SchemaRegistryException e) when (e.Status == 404)
        {
            return new(parsed ?? await ParseAsync(source), subject, source, Id: 0, Version: 0);
        }
    }

    private async Task<FoundSchema> ByIdAsync(SchemaRegistryClient client, string subject, int id) =>
        (await client.ListUsesInAsync(subject, id)).FirstOrDefault(use => use.Subject == subject) is { } use
            ? new(await _own!.GetParsedInAsync(subject, id), subject, null, id, use.Version)
            : throw new SchemaException($"the subject {subject} has no version with the id {id}");

    private async Task<FoundSchema> OfAsync(RegisteredSchema one) =>
        new(await _own!.GetParsedInAsync(one.Subject, one.Id), one.Subject, null, one.Id, one.Version);

    // A large schema takes much memory while it is parsed.
    private async Task<ParsedSchema> ParseAsync(SchemaSource source)
    {
        await _parsing.WaitAsync();
        try
        {
            return ParsedSchema.Parse(source, isNew: true);
        }
        finally
        {
            _parsing.Release();
        }
    }
}
