using System.Buffers;
using FastLog.Client.Serialization;
using FastLog.Schemas;
using FastLog.Schemas.Rest;

namespace FastLog.Client.Schemas;

/// <summary>
/// Writes and reads keys or values that name their schema in a registry. A record that cannot be read throws a
/// <see cref="FormatException"/>; a registry that cannot be asked, a <see cref="SchemaRegistryException"/>.
/// </summary>
/// <typeparam name="T">The type of the keys or values.</typeparam>
public abstract class SchemaSerde<T> : ISerializer<T>, IDeserializer<T>
{
    private readonly SchemaRegistryClient _registry;
    private readonly SchemaSerdeOptions _options;
    private readonly SchemaType _type;

    private protected SchemaSerde(SchemaType type, SchemaRegistryClient registry, SchemaSerdeOptions? options) =>
        (_type, _registry, _options) = (type, registry, options ?? new());

    /// <inheritdoc/>
    public async ValueTask SerializeAsync(
        T value, IBufferWriter<byte> output, SerializationContext context, CancellationToken cancellationToken)
    {
        var local = SchemaOf(value);
        if (!local.Registrations.TryGetValue((context.Topic, context.IsKey), out var registration))
        {
            registration = local.Registrations[(context.Topic, context.IsKey)] =
                await RegisterAsync(local, SubjectOf(local, context), cancellationToken).ConfigureAwait(false);
        }

        // A header that was passed on from another record would make readers take the id for data.
        context.Headers?.Remove(IdHeaderOf(context));
        output.Write(WireFormat.Frame(registration.Id, Write(value, local, registration.Schema)));
    }

    /// <inheritdoc/>
    public async ValueTask<T> DeserializeAsync(
        ReadOnlyMemory<byte> bytes, SerializationContext context, CancellationToken cancellationToken)
    {
        RecordBody record;
        try
        {
            var header = context.Headers?.LastValue(IdHeaderOf(context));
            var subject = WireFormat.Subject(context.Topic, context.IsKey);
            record = await _registry.OpenInAsync(subject, bytes, header ?? default, cancellationToken)
                .ConfigureAwait(false)
                ?? throw new SchemaException("the record does not start with a schema id");
        }
        catch (SchemaRegistryException e) when (e.ErrorCode == SchemaRegistryException.SchemaNotFound)
        {
            throw new SchemaException($"the record names a schema that the registry does not have: {e.Message}", e);
        }

        return record.Schema.Type == _type
            ? Read(record.Schema, record.Body)
            : throw new SchemaException($"the record is {record.Schema.Type.Name()}, not {_type.Name()}");
    }

    private protected abstract LocalSchema SchemaOf(T value);

    /// <summary>The body of a value: in the registered schema if one is given, or else in its own.</summary>
    private protected abstract byte[] Write(T value, LocalSchema local, ParsedSchema? registered);

    private protected abstract T Read(ParsedSchema writer, ReadOnlyMemory<byte> body);

    private static string IdHeaderOf(SerializationContext context) =>
        context.IsKey ? WireFormat.KeyHeader : WireFormat.ValueHeader;

    private string SubjectOf(LocalSchema local, SerializationContext context) => _options.SubjectNameStrategy switch
    {
        SubjectNameStrategy.Topic => WireFormat.Subject(context.Topic, context.IsKey),
        _ when local.Name is null => throw new InvalidOperationException(
            $"the subject name strategy {_options.SubjectNameStrategy} needs a schema with a name"),
        SubjectNameStrategy.Record => local.Name,
        _ => $"{context.Topic}-{local.Name}",
    };

    private async Task<Registration> RegisterAsync(LocalSchema local, string subject, CancellationToken cancellation)
    {
        var found = await (_options.UseLatestVersion
            ? _registry.GetVersionAsync(subject, cancellationToken: cancellation)
            : FindAsync(local, subject, cancellation)).ConfigureAwait(false);
        if (found.Source.Type != _type)
        {
            throw new SchemaException($"the subject {subject} holds {found.Source.Type.Name()}, not {_type.Name()}");
        }

        // A JSON Schema is needed either way, since nothing else holds a value to it.
        var writesRegistered = _options.UseLatestVersion || _type == SchemaType.Json;
        var registered = writesRegistered || found.RuleSet is not null
            ? await _registry.GetParsedInAsync(found.Subject, found.Id, cancellation).ConfigureAwait(false)
            : null;
        registered?.CheckWriting();
        return new(found.Id, writesRegistered ? registered : null);
    }

    private async Task<RegisteredSchema> FindAsync(LocalSchema local, string subject, CancellationToken cancellation)
    {
        List<SchemaReference> references = [.. local.Source.References];
        foreach (var import in local.Imports)
        {
            var found = await FindAsync(import, import.Name!, cancellation).ConfigureAwait(false);
            references.Add(new(import.Name!, found.Subject, found.Version));
        }

        var source = local.Source with { References = references };
        if (_options.AutoRegisterSchemas)
        {
            await _registry.RegisterAsync(subject, source, _options.NormalizeSchemas, cancellation)
                .ConfigureAwait(false);
        }

        return await _registry.LookUpAsync(subject, source, _options.NormalizeSchemas, cancellation)
            .ConfigureAwait(false);
    }
}
