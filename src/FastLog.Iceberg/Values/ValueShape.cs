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

    private readonly Func<TableSchema, ValueDecoder> _bind;

    private ValueShape(StructType columns, Func<TableSchema, ValueDecoder> bind)
    {
        Columns = columns;
        _bind = bind;
    }

    /// <summary>The value's own columns, without field ids.</summary>
    public StructType Columns { get; }

    public string? Reason { get; private init; }

    public static ValueShape Refused(string reason) =>
        new(new StructType([]), _ => throw new InvalidOperationException(reason)) { Reason = reason };

    /// <summary>Without indexes, a Protobuf schema gives the shape of its first message.</summary>
    public static ValueShape Of(ParsedSchema schema, int[]? messageIndexes = null)
    {
        try
        {
            return schema switch
            {
                AvroSchema avro => From(AvroPlanner.PlanRow(avro.Root), plan => new AvroValueDecoder(plan)),
                JsonSchema json => From(JsonPlanner.PlanRow(json.Root), plan => new JsonValueDecoder(plan)),
                _ => ((ProtobufSchema)schema).FindMessage(messageIndexes ?? [0]) is { } message
                    ? From(ProtobufPlanner.PlanRow(message), plan => new ProtobufValueDecoder(plan))
                    : NoMessage,
            };
        }
        catch (InvalidDataException e)
        {
            return Refused($"the schema does not fit a table: {e.Message}");
        }
    }

    /// <summary>A decoder for a table that has all of <see cref="Columns"/>.</summary>
    public ValueDecoder Bind(TableSchema table) => _bind(table);

    private static ValueShape From<TPlan>(TPlan row, Func<TPlan, ValueDecoder> decoder)
        where TPlan : Plan<TPlan> => new((StructType)row.Type, table => decoder(row.Bind(table.Root)));
}
