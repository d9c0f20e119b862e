using System.ComponentModel;
using FastLog.Schemas.AvroSchemas;

namespace FastLog.Schemas.Rest;

// Registries take Avro defaults of the wrong type, because connectors send them. People are told of them.
public sealed partial class SchemaRegistryClient
{
    /// <summary>Describes an Avro default that does not fit its type. Null if there is none, if the subject has the
    /// schema already, or if the schema cannot be read: the registry says why when it gets it.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public async Task<string?> FindBadDefaultAsync(
        string subject, SchemaSource source, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(source);
        if (source.Type != SchemaType.Avro)
        {
            return null;
        }

        ParsedSchema schema;
        try
        {
            schema = await ParseAsync(InContextOf(subject, source), cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is SchemaException or SchemaRegistryException { Status: 403 or 404 or 422 })
        {
            return null;
        }

        if (((AvroSchema)schema).FindBadDefault() is not { } fault)
        {
            return null;
        }

        try
        {
            await LookUpAsync(subject, source, normalize: false, cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (SchemaRegistryException e) when (e.Status is 403 or 404 or 422)
        {
            return fault;
        }
    }
}
