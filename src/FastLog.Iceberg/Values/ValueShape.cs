using FastLog.Iceberg.Format;
using FastLog.Schemas;
using FastLog.Schemas.AvroSchemas;
using FastLog.Schemas.JsonSchemas;
using FastLog.Schemas.ProtobufSchemas;

namespace FastLog.Iceberg.Values;

/// <summary>The columns that the values of one schema need, or the reason why such values are rejected.</summary>
internal sealed class ValueShape
{
    public static readonly ValueShape NoMessage = Refused("the value names no message of its Protobuf schema");

    private readonly Func<StructType, ValueDecoder> _bind;

    private ValueShape(StructType columns, Func<StructType, ValueDecoder> bind)
    {
        Columns = columns;
        _bind = bind;
    }

    /// <summary>The value's own columns, without field ids.</summary>
    public StructType Columns { get; }

    public string? Reason { get; private init; }

    public SchemaLabel? Label { get; private init; }

    public static ValueShape Refused(string reason) =>
        new(new StructType([]), _ => throw new InvalidOperationException(reason)) { Reason = reason };

    /// <summary>Without indexes, a Protobuf schema gives the shape of its first message.</summary>
    public static ValueShape Of(ParsedSchema schema, int[]? messageIndexes = null, SchemaOrigin origin = default)
    {
        try
        {
            return schema switch
            {
                AvroSchema avro => From(AvroPlanner.PlanRow(avro.Root), avro.Name, plan => new AvroValueDecoder(plan)),
                JsonSchema json => From(JsonPlanner.PlanRow(json.Root), json.Name, plan => new JsonValueDecoder(plan)),
                _ => ((ProtobufSchema)schema).FindMessage(messageIndexes ?? [0]) is { } message
                    ? From(ProtobufPlanner.PlanRow(message), message.FullName, plan => new ProtobufValueDecoder(plan))
                    : NoMessage,
            };
        }
        catch (InvalidDataException e)
        {
            return Refused($"the schema does not fit a table: {e.Message}");
        }

        ValueShape From<TPlan>(TPlan row, string? name, Func<TPlan, ValueDecoder> newDecoder)
            where TPlan : Plan<TPlan>
        {
            return new((StructType)row.Type, BindTo) { Label = new SchemaLabel(name, origin) };

            ValueDecoder BindTo(StructType columns)
            {
                var decoder = newDecoder(row.Bind(columns));
                decoder.IsBare = origin.IsBare;
                return decoder;
            }
        }
    }

    /// <summary>A decoder for a table or struct that has all of <see cref="Columns"/>.</summary>
    public ValueDecoder Bind(StructType columns) => _bind(columns);
}
