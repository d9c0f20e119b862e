using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;

namespace FastLog.Schemas.Rest;

// Records, and the cache of the schemas that they name.
public sealed partial class SchemaRegistryClient
{
    private const int CachedSchemasMax = 1000;

    private static readonly TimeSpan RefusalLifetime = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<(int Id, Guid Guid, string? Subject), Lookup> _schemas = new();

    /// <summary>Parses a schema, with its references from the registry.</summary>
    /// <exception cref="SchemaException">The schema is invalid.</exception>
    public async Task<ParsedSchema> ParseAsync(SchemaSource source, CancellationToken cancellationToken = default)
    {
        Dictionary<SchemaReference, SchemaSource> found = [];
        Queue<SchemaReference> pending = new(source.References);
        var chars = 0L;

        // Parsing says which limit is exceeded.
        while (found.Count <= SchemaLimits.ReferencesMax && chars <= SchemaLimits.TotalCharsMax
            && pending.TryDequeue(out var next))
        {
            if (!found.ContainsKey(next))
            {
                var target =
                    await GetVersionAsync(next.Subject, next.Version, next.Version != Latest, cancellationToken)
                    .ConfigureAwait(false);
                found[next] = InContextOf(target.Subject, target.Source);
                chars += target.Source.Text.Length;
                found[next].References.ToList().ForEach(pending.Enqueue);
            }
        }

        return ParsedSchema.Parse(source, found.GetValueOrDefault);
    }

    /// <summary>The schema that has an id. It is fetched once; that an id is unknown is believed for 10 s.</summary>
    /// <exception cref="SchemaException">The schema is invalid.</exception>
    public ValueTask<ParsedSchema> GetParsedAsync(int id, CancellationToken cancellationToken = default) =>
        GetParsedInAsync(null, id, cancellationToken);

    /// <summary>The schema that has an id in the context of a subject. Contexts may count their ids apart.</summary>
    /// <exception cref="SchemaException">The schema is invalid.</exception>
    public ValueTask<ParsedSchema> GetParsedInAsync(
        string? subject, int id, CancellationToken cancellationToken = default) =>
        GetCachedAsync((id, Guid.Empty, subject), cancellationToken);

    /// <summary>Finds the schema of a key or a value. Null if it names none.</summary>
    /// <param name="data">The key or the value.</param>
    /// <param name="idHeader">Its <see cref="WireFormat.KeyHeader"/> or <see cref="WireFormat.ValueHeader"/>.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public ValueTask<RecordBody?> OpenAsync(
        ReadOnlyMemory<byte> data,
        ReadOnlyMemory<byte> idHeader = default,
        CancellationToken cancellationToken = default) => OpenInAsync(null, data, idHeader, cancellationToken);

    /// <summary>Like <see cref="OpenAsync"/>, with the subject that tells the context of the id.</summary>
    public async ValueTask<RecordBody?> OpenInAsync(
        string? subject,
        ReadOnlyMemory<byte> data,
        ReadOnlyMemory<byte> idHeader = default,
        CancellationToken cancellationToken = default)
    {
        if (WireFormat.TryReadGuid(idHeader.Span, out var guid))
        {
            var schema = await GetCachedAsync((0, guid, null), cancellationToken).ConfigureAwait(false);
            var indexes = idHeader[WireFormat.GuidHeaderSize..];
            return new(null, schema, indexes.IsEmpty ? data : (byte[])[.. indexes.Span, .. data.Span]);
        }

        return WireFormat.TryReadId(data.Span, out var id)
            ? new(
                id,
                await GetParsedInAsync(subject, id, cancellationToken).ConfigureAwait(false),
                data[WireFormat.HeaderSize..])
            : null;
    }

    /// <summary>A key or a value as JSON. Null if it names no schema.</summary>
    /// <param name="data">The key or the value.</param>
    /// <param name="idHeader">Its <see cref="WireFormat.KeyHeader"/> or <see cref="WireFormat.ValueHeader"/>.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="SchemaException">It does not fit its schema.</exception>
    public async ValueTask<DecodedRecord?> DecodeAsync(
        ReadOnlyMemory<byte> data,
        ReadOnlyMemory<byte> idHeader = default,
        CancellationToken cancellationToken = default) =>
        await OpenAsync(data, idHeader, cancellationToken).ConfigureAwait(false) is { } record
            ? new(record.SchemaId, record.Schema.Type, record.Schema.Name, record.Schema.ToJson(record.Body))
            : null;

    /// <summary>JSON as a key or a value that names its schema.</summary>
    /// <param name="id">The schema's id.</param>
    /// <param name="json">The record.</param>
    /// <param name="message">The name of a Protobuf message; by default the first of the file.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="SchemaException">It does not fit the schema.</exception>
    public async ValueTask<byte[]> EncodeAsync(
        int id, string json, string? message = null, CancellationToken cancellationToken = default)
    {
        var schema = await GetParsedAsync(id, cancellationToken).ConfigureAwait(false);
        return WireFormat.Frame(id, schema.FromJson(json, message));
    }

    /// <summary>Makes the next search for a schema ask the registry again.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public void Forget(string subject, int id, Guid guid) =>
        _schemas.TryRemove((id, guid, guid == Guid.Empty ? subject : null), out _);

    /// <summary>A reference that names no context is in the context of the schema that has it.</summary>
    private static SchemaSource InContextOf(string? subject, SchemaSource source)
    {
        var context = subject is [':', '.', ..] ? subject[..(subject.IndexOf(':', 1) + 1)] : "";
        var references = source.References.Select(
            one => one.Subject is [':', '.', ..] ? one : one with { Subject = context + one.Subject });
        return source with { References = [.. references] };
    }

    private ValueTask<ParsedSchema> GetCachedAsync(
        (int Id, Guid Guid, string? Subject) key, CancellationToken cancellationToken)
    {
        if (!_schemas.TryGetValue(key, out var lookup) || lookup.IsStale)
        {
            if (_schemas.Count >= CachedSchemasMax)
            {
                _schemas.Clear();
            }

            lookup = _schemas[key] = new(FetchAsync(key.Id, key.Guid, key.Subject), Stopwatch.GetTimestamp());
        }

        return new(lookup.Schema.WaitAsync(cancellationToken));
    }

    /// <summary>Several callers share the result, so none of them may cancel it.</summary>
    private async Task<ParsedSchema> FetchAsync(int id, Guid guid, string? subject)
    {
        var byId = FormattableString.Invariant($"schemas/ids/{id}{In(subject)}");
        var (source, encryptionRule) = await GetAsync(
            guid == Guid.Empty ? byId : $"schemas/guids/{guid}",
            json => (InContextOf(json.FindText("subject"), ReadSource(json)), EncryptionRules.FindIn(json)),
            default).ConfigureAwait(false);
        var schema = await ParseAsync(source).ConfigureAwait(false);
        schema.EncryptionRule = encryptionRule;
        return schema;
    }

    private sealed record Lookup(Task<ParsedSchema> Schema, long StartedAt)
    {
        public bool IsStale => Schema.IsCanceled || (Schema.IsFaulted
            && (Schema.Exception!.InnerException is not (SchemaException or SchemaRegistryException { Status: 404 })
                || Stopwatch.GetElapsedTime(StartedAt) > RefusalLifetime));
    }
}
