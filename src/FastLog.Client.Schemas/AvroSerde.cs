using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Avro;
using Avro.Generic;
using Avro.IO;
using Avro.Specific;
using FastLog.Schemas;
using FastLog.Schemas.Rest;

namespace FastLog.Client.Schemas;

/// <summary>Writes and reads Avro. A generated class reads every version that is compatible with its own.</summary>
/// <typeparam name="T">
/// A class of avrogen, <see cref="GenericRecord"/>, or a primitive such as string or long.
/// </typeparam>
public sealed class AvroSerde<T> : SchemaSerde<T>
{
    private static readonly Dictionary<Type, string> Primitives = new()
    {
        [typeof(bool)] = "boolean",
        [typeof(int)] = "int",
        [typeof(long)] = "long",
        [typeof(float)] = "float",
        [typeof(double)] = "double",
        [typeof(string)] = "string",
        [typeof(byte[])] = "bytes",
    };

    /// <summary>Null for generic records, each of which brings its own.</summary>
    private readonly Schema? _schema;
    private readonly bool _dropsLength;
    private readonly ConcurrentDictionary<string, LocalSchema> _localsByText = new();
    private readonly ConditionalWeakTable<Schema, LocalSchema> _locals = [];
    private readonly ConditionalWeakTable<Schema, DatumWriter<T>> _writers = [];
    private readonly ConditionalWeakTable<ParsedSchema, DatumReader<T>> _readers = [];

    /// <summary>Creates a serializer that is also a deserializer.</summary>
    /// <exception cref="NotSupportedException">Avro has no schema for the type.</exception>
    public AvroSerde(SchemaRegistryClient registry, SchemaSerdeOptions? options = null)
        : base(SchemaType.Avro, registry, options)
    {
        _dropsLength = options?.DropAvroBytesLength == true;
        _schema = typeof(T) == typeof(GenericRecord) ? null
            : Primitives.TryGetValue(typeof(T), out var name) ? Schema.Parse($"\"{name}\"")
            : typeof(T).IsAssignableTo(typeof(ISpecificRecord)) && !typeof(T).IsAbstract
                ? ((ISpecificRecord)Activator.CreateInstance<T>()!).Schema
                : throw new NotSupportedException($"{typeof(T)} is not an avrogen class, GenericRecord or primitive");
    }

    private protected override LocalSchema SchemaOf(T value) => _locals.GetValue(
        AvroSchemaOf(value),
        schema => _localsByText.GetOrAdd(
            schema.ToString(), text => new((schema as NamedSchema)?.Fullname, new(SchemaType.Avro, text))));

    private protected override byte[] Write(T value, LocalSchema local, ParsedSchema? registered)
    {
        // Where the whole schema is "bytes", the wire format leaves their length out.
        var body = value as byte[] ?? Encode(value);
        return registered is null || registered.Canonical == local.Parsed.Canonical
            ? body
            : registered.FromRecord(local.Parsed, body);
    }

    private byte[] Encode(T value)
    {
        using var bytes = new MemoryStream();
        _writers
            .GetValue(
                AvroSchemaOf(value),
                schema => _schema is RecordSchema
                    ? new SpecificDatumWriter<T>(schema)
                    : new GenericDatumWriter<T>(schema))
            .Write(value, new BinaryEncoder(bytes));
        return bytes.ToArray();
    }

    private protected override T Read(ParsedSchema writer, ReadOnlyMemory<byte> body)
    {
        // Apache.Avro believes every length and count that it reads.
        writer.Validate(body);
        try
        {
            var reader = _readers.GetValue(writer, ReaderOf);
            using var bytes = new MemoryStream();
            if (((reader.WriterSchema as LogicalSchema)?.BaseSchema ?? reader.WriterSchema).Tag == Schema.Type.Bytes)
            {
                body = _dropsLength ? WireFormat.WithoutLength(body) : body;
                new BinaryEncoder(bytes).WriteLong(body.Length);
            }

            bytes.Write(body.Span);
            bytes.Position = 0;
            return reader.Read(default!, new BinaryDecoder(bytes));
        }
        catch (Exception e) when (e is AvroException or InvalidCastException or ArgumentException or OverflowException)
        {
            throw new SchemaException($"the record cannot be read as {typeof(T).Name}: {e.Message}", e);
        }
    }

    private Schema AvroSchemaOf(T value) => _schema ?? ((GenericRecord)(object)value!).Schema;

    private DatumReader<T> ReaderOf(ParsedSchema writer)
    {
        // Apache.Avro applies the reader's scale or unit of time to what the writer meant in another.
        var found = _schema is RecordSchema ? SchemaOf(default!).Parsed.CheckReading(writer) : [];
        if (found.FirstOrDefault(one => one.Rule == Compatibility.AlteredValue) is { } altered)
        {
            throw new SchemaException($"the record cannot be read as {typeof(T).Name}: {altered}");
        }

        var written = Schema.Parse(writer.Format("resolved"));
        return _schema is RecordSchema
            ? new SpecificDatumReader<T>(written, _schema)
            : new GenericDatumReader<T>(written, _schema ?? written);
    }
}
