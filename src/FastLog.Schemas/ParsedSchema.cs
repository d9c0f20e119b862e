using System.ComponentModel;
using System.Text.RegularExpressions;
using FastLog.Schemas.AvroSchemas;
using FastLog.Schemas.JsonSchemas;
using FastLog.Schemas.ProtobufSchemas;

namespace FastLog.Schemas;

/// <summary>A valid schema with all that it refers to. It is immutable, and any thread may use it.</summary>
public abstract class ParsedSchema
{
    private const int MessageCharsMax = 2000;

    private protected ParsedSchema(SchemaSource source)
    {
        Type = source.Type;
        References = source.References;
    }

    /// <summary>Its language.</summary>
    public SchemaType Type { get; }

    /// <summary>The schemas that it uses directly.</summary>
    public IReadOnlyList<SchemaReference> References { get; }

    /// <summary>Avro's full name, the full name of Protobuf's first message, or JSON Schema's title.</summary>
    public abstract string? Name { get; }

    /// <summary>
    /// The text that a registry stores: parsed and printed again, so that whitespace does not matter.
    /// </summary>
    public abstract string Canonical { get; }

    /// <summary>The canonical text, with whatever has no order sorted and Protobuf's type names qualified.</summary>
    public abstract string Normalized { get; }

    /// <summary>What all spellings of it have in common. For Avro, that includes one with references inside.</summary>
    public SchemaFingerprint Fingerprint => field ??= Guarded(TakeFingerprint);

    /// <summary>
    /// Whether it spells out the entry of a Protobuf map before another message. Java's serializers then give that
    /// message another index than they would in a text with <c>map</c>.
    /// </summary>
    public virtual bool CountsMapEntries => false;

    /// <summary>The rule that has producers encrypt its records. It is set before anybody gets the schema.</summary>
    internal string? EncryptionRule { get; set; }

    /// <summary>Parses a schema. Nothing is downloaded or read from disk.</summary>
    /// <param name="source">The schema.</param>
    /// <param name="find">Gives the schema that a reference names, or null if there is none.</param>
    /// <param name="isNew">Also refuses what older registries have stored: an Avro default of the wrong type.</param>
    /// <exception cref="SchemaException">The schema is invalid.</exception>
    public static ParsedSchema Parse(
        SchemaSource source, Func<SchemaReference, SchemaSource?>? find = null, bool isNew = false)
    {
        var referenced = ReferencedSchemas.Of(source, find);
        return Guarded<ParsedSchema>(() => source.Type switch
        {
            SchemaType.Avro => new AvroSchema(source, referenced, isNew),
            SchemaType.Protobuf => new ProtobufSchema(source, referenced),
            _ => new JsonSchema(source, referenced, isNew),
        });
    }

    /// <summary>
    /// The text in a format of the registry's API: <c>serialized</c> is Protobuf's descriptor in base64, and
    /// <c>resolved</c> is Avro with its references inside. Any other gives <see cref="Canonical"/>.
    /// </summary>
    public string Format(string? format) => Guarded(() => FormatAs(format?.ToLowerInvariant()) ?? Canonical);

    /// <summary>
    /// Refuses the names that Avro forbids. Parsing takes them, because registries have stored such schemas.
    /// </summary>
    /// <exception cref="SchemaException">A type, a namespace, a field or a symbol has such a name.</exception>
    public virtual void CheckNames()
    {
    }

    /// <summary>Builds what validates records, which is large, and otherwise left to the first record.</summary>
    /// <exception cref="SchemaException">A keyword of a JSON Schema has a value that it may not have.</exception>
    public virtual void CheckKeywords()
    {
    }

    /// <summary>Whether its outermost record, messages or object have a field of this name.</summary>
    public abstract bool HasField(string name);

    /// <summary>Says why this schema cannot read all that another may have written. Empty if it can.</summary>
    /// <param name="writer">The other schema.</param>
    /// <param name="lenient">Whether a JSON Schema may add and remove optional properties freely.</param>
    public IReadOnlyList<Incompatibility> CheckReading(ParsedSchema writer, bool lenient = false)
    {
        if (writer.Type != Type)
        {
            return [new("SCHEMA_TYPE_CHANGED", "the schema", $"{Type.Name()} cannot read {writer.Type.Name()}")];
        }

        try
        {
            return Guarded(() => Compare(writer, lenient).Distinct().Take(SchemaLimits.IncompatibilitiesMax).ToList());
        }
        catch (SchemaException e)
        {
            return [new(Compatibility.Undecided, "the schema", e.Message)];
        }
    }

    /// <summary>A record as JSON on one line.</summary>
    /// <param name="body">What follows the schema id. For Protobuf, it starts with the message indexes.</param>
    /// <exception cref="SchemaException">The record does not fit.</exception>
    public string ToJson(ReadOnlyMemory<byte> body) => Guarded(() => Decode(body));

    /// <summary>Refuses a schema that came from a registry with a rule of encryption, which nothing here runs.
    /// </summary>
    /// <exception cref="SchemaException">Its records would be stored in clear text.</exception>
    public void CheckWriting()
    {
        if (EncryptionRule is { } rule)
        {
            throw new SchemaException(
                $"the schema has the encryption rule '{rule}', which FastLog cannot run, so records would be stored in "
                + "clear text; write them with a serializer that runs the rule, such as Confluent's");
        }
    }

    /// <summary>JSON as the body of a record.</summary>
    /// <param name="json">The record.</param>
    /// <param name="message">The name of a Protobuf message; by default the first of the file.</param>
    /// <exception cref="SchemaException">The record does not fit, or <see cref="CheckWriting"/> fails.</exception>
    public byte[] FromJson(string json, string? message = null)
    {
        CheckWriting();
        return Guarded(() => Encode(json, message));
    }

    /// <summary>The body of a record that another schema wrote, as this one writes it. Fields go by name.</summary>
    /// <param name="writer">The other schema, of the same language.</param>
    /// <param name="body">What it wrote.</param>
    /// <param name="message">The name of a Protobuf message; by default the first of the file.</param>
    /// <exception cref="SchemaException">The record does not fit, or <see cref="CheckWriting"/> fails.</exception>
    public byte[] FromRecord(ParsedSchema writer, ReadOnlyMemory<byte> body, string? message = null)
    {
        CheckWriting();
        return Guarded(() => Rewrite(writer, body, message));
    }

    /// <summary>The body of a record after an edit of its JSON. All that was not edited stays as it is stored: the
    /// branches of Avro's unions, and the Protobuf fields that this schema does not know.</summary>
    /// <param name="body">The record, as <see cref="ToJson"/> takes it.</param>
    /// <param name="json">What <see cref="ToJson"/> gave, with changes.</param>
    /// <exception cref="SchemaException">The record does not fit, or <see cref="CheckWriting"/> fails.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public byte[] FromEditedJson(ReadOnlyMemory<byte> body, string json)
    {
        CheckWriting();
        return Guarded(() => Edit(body, json));
    }

    /// <summary>Checks the body of a record.</summary>
    /// <exception cref="SchemaException">The record does not fit.</exception>
    public void Validate(ReadOnlyMemory<byte> body) => Guarded(() => Check(body));

    /// <summary>Like <see cref="ToJson"/>, with readable times and UUIDs; null when the schema has none.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public virtual string? ToReadableJson(ReadOnlyMemory<byte> body) => null;

    private protected abstract SchemaFingerprint TakeFingerprint();

    private protected virtual string? FormatAs(string? format) => null;

    private protected abstract IEnumerable<Incompatibility> Compare(ParsedSchema writer, bool lenient);

    private protected abstract string Decode(ReadOnlyMemory<byte> body);

    private protected abstract byte[] Encode(string json, string? message);

    private protected abstract byte[] Edit(ReadOnlyMemory<byte> body, string json);

    private protected virtual byte[] Rewrite(ParsedSchema writer, ReadOnlyMemory<byte> body, string? message) =>
        Encode(writer.Decode(body), message);

    private protected virtual object Check(ReadOnlyMemory<byte> body) => Decode(body);

    /// <summary>The libraries answer bad input with exceptions of many types. Callers get one.</summary>
    private protected static T Guarded<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (InsufficientExecutionStackException)
        {
            throw new SchemaTooLargeException("the schema is nested too deeply, or refers to itself without end");
        }
        catch (RegexMatchTimeoutException e)
        {
            throw new SchemaTooLargeException(
                $"matching the pattern {e.Pattern} takes more than {e.MatchTimeout.TotalSeconds} s");
        }
        catch (Exception e) when (e is not (SchemaException or OutOfMemoryException))
        {
            throw new SchemaException(e.Message[..Math.Min(e.Message.Length, MessageCharsMax)], e);
        }
    }
}
