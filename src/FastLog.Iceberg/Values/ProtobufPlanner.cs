using System.Collections.Frozen;
using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using FastLog.Schemas.ProtobufSchemas;

namespace FastLog.Iceberg.Values;

/// <summary>Chooses the columns for a Protobuf message.</summary>
internal sealed class ProtobufPlanner : Planner
{
    private const int UInt64Digits = 20;

    private static readonly ProtobufPlan Present =
        new(ProtobufStep.Present) { Name = PresentName, Type = PrimitiveType.Boolean, DefaultsToZero = true };

    private readonly List<ProtoMessage> _enclosing = [];

    public static ProtobufPlan PlanRow(ProtoMessage message) => new ProtobufPlanner().PlanMessage(message, 0);

    private static ProtobufPlan PlanScalar(ProtoField field)
    {
        var (step, column) = field.TypeName switch
        {
            _ when field.Type is ProtoEnum => (ProtobufStep.Enum, PrimitiveType.String),
            "bool" => (ProtobufStep.Boolean, PrimitiveType.Boolean),
            "int32" or "sfixed32" => (ProtobufStep.Int32, PrimitiveType.Int),
            "sint32" => (ProtobufStep.SInt32, PrimitiveType.Int),
            "uint32" or "fixed32" => (ProtobufStep.UInt32, PrimitiveType.Long),
            "int64" or "sfixed64" => (ProtobufStep.Int64, PrimitiveType.Long),
            "sint64" => (ProtobufStep.SInt64, PrimitiveType.Long),
            "uint64" or "fixed64" => (ProtobufStep.UInt64, PrimitiveType.Decimal(UInt64Digits, 0)),
            "float" => (ProtobufStep.Float, PrimitiveType.Float),
            "double" => (ProtobufStep.Double, PrimitiveType.Double),
            "string" => (ProtobufStep.Bytes, PrimitiveType.String),
            "bytes" => (ProtobufStep.Bytes, PrimitiveType.Binary),
            var other => throw new InvalidDataException($"{field.Name} has the unknown type {other}"),
        };
        return new(step) { Type = column };
    }

    /// <summary>The fields are checked too, because a schema may define its own types under Google's names.</summary>
    private static ProtobufPlan SimplifyWellKnown(ProtoMessage message, ProtobufPlan plan) => plan.Children switch
    {
        [{ Type: PrimitiveType } only] when message.IsWrapper =>
            plan with { Step = ProtobufStep.Wrapper, Type = only.Type },

        // Timestamps of format version 2 end at microseconds, and many clocks give more.
        [{ Step: ProtobufStep.Int64 } seconds, { Step: ProtobufStep.Int32, Slot: 1 } nanos]
            when message.WellKnown == "Timestamp" => (plan with { Step = ProtobufStep.Timestamp }).AsStruct(
            [
                seconds with { Name = "time", Aliases = null, Type = PrimitiveType.TimestampTz },
                nanos with { Name = "extra_nanos", Aliases = null },
            ]),
        _ => plan,
    };

    private ProtobufPlan PlanMessage(ProtoMessage message, int depth)
    {
        var fields = message.Fields.Values.OrderBy(field => field.Number).ToList();
        _enclosing.Add(message);
        var columns = fields
            .Select((field, position) => PlanField(field, depth + 1) with
            {
                Name = ColumnName(field.Name.Trim('[', ']').Replace('.', '_'), depth),
                Aliases = ColumnAliases.OfNumber(message.FullName, field.Number),
                Wire = field.Wire,
                IsRequired = field.IsRequired,
                DefaultsToZero = field.IsRepeated || field.HasImplicitPresence,
                Slot = field.Oneof is null ? position : fields.FindIndex(other => other.Oneof == field.Oneof),
            })
            .DefaultIfEmpty(Present)
            .ToArray();
        _enclosing.RemoveAt(_enclosing.Count - 1);
        var positions = fields.Index().ToFrozenDictionary(one => one.Item.Number, one => one.Index);
        return new ProtobufPlan(ProtobufStep.Message) { Source = message, Positions = positions }.AsStruct(columns);
    }

    private ProtobufPlan PlanField(ProtoField field, int depth)
    {
        if (!field.IsRepeated)
        {
            return PlanValue(field, depth);
        }

        CountColumn(depth);
        if (field.Message is { IsMapEntry: true } entry)
        {
            var plan = PlanMessage(entry, depth) with { Step = ProtobufStep.Map };
            return plan.Children is [{ Type: PrimitiveType, Source: null } key, { Slot: 1 } value]
                ? plan.AsMap(key, value)
                : throw new InvalidDataException($"{entry.FullName} is not a valid entry of a map");
        }

        return new ProtobufPlan(ProtobufStep.List).AsList(PlanValue(field, depth + 1));
    }

    private ProtobufPlan PlanValue(ProtoField field, int depth)
    {
        CountColumn(depth);
        var plan = field.Message switch
        {
            null => PlanScalar(field),
            { WellKnown: "Struct" or "Value" or "ListValue" } => new(ProtobufStep.Json) { Type = PrimitiveType.String },
            { } message when _enclosing.Contains(message) => new(ProtobufStep.Encoded) { Type = PrimitiveType.Binary },
            { } message => SimplifyWellKnown(message, PlanMessage(message, depth)),
        };
        return plan with { Name = field.Name, Source = field.Type };
    }
}
