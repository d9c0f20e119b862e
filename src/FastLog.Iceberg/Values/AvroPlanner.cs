using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using FastLog.Schemas.AvroSchemas;

namespace FastLog.Iceberg.Values;

/// <summary>Chooses the columns for an Avro schema.</summary>
internal sealed class AvroPlanner : Planner
{
    private const int DecimalDigitsMax = 38;

    private readonly HashSet<AvroType> _enclosing = [];

    public static AvroPlan PlanRow(AvroType type) => type.Kind == "record"
        ? new AvroPlanner().PlanColumn(type, "value", 0)
        : new AvroPlan(AvroStep.Record, type)
            .AsStruct([new AvroPlanner().PlanColumn(type, "value", 1) with { TakesRest = type.Kind == "bytes" }]);

    private static AvroPlan PlanPrimitive(AvroType type)
    {
        var (step, column) = (type.Kind, type.Logical) switch
        {
            _ when type.Decimal is { Precision: <= DecimalDigitsMax } digits =>
                (AvroStep.Decimal, PrimitiveType.Decimal(digits.Precision, digits.Scale)),
            _ when type.IsDecimal => (AvroStep.DecimalText, PrimitiveType.String),
            ("boolean", _) => (AvroStep.Boolean, PrimitiveType.Boolean),
            ("int", "date") => (AvroStep.Int, PrimitiveType.Date),

            // Spark cannot open a table that has a column of Iceberg's type time.
            ("int", "time-millis") => (AvroStep.TimeMillis, PrimitiveType.String),
            ("long", "time-micros") => (AvroStep.TimeMicros, PrimitiveType.String),
            ("int", _) => (AvroStep.Int, PrimitiveType.Int),
            ("long", "timestamp-millis") => (AvroStep.TimestampMillis, PrimitiveType.TimestampTz),
            ("long", "timestamp-micros") => (AvroStep.Long, PrimitiveType.TimestampTz),
            ("long", "local-timestamp-millis") => (AvroStep.TimestampMillis, PrimitiveType.Timestamp),
            ("long", "local-timestamp-micros") => (AvroStep.Long, PrimitiveType.Timestamp),

            // Timestamps in nanoseconds too: those of format version 2 would lose three digits.
            ("long", _) => (AvroStep.Long, PrimitiveType.Long),
            ("float", _) => (AvroStep.Float, PrimitiveType.Float),
            ("double", _) => (AvroStep.Double, PrimitiveType.Double),
            ("string", _) => (AvroStep.Bytes, PrimitiveType.String),
            ("enum", _) => (AvroStep.Enum, PrimitiveType.String),
            ("bytes" or "fixed", _) => (AvroStep.Bytes, PrimitiveType.Binary),
            _ => (AvroStep.Null, PrimitiveType.Boolean),
        };
        return new(step, type) { Type = column };
    }

    private AvroPlan PlanColumn(AvroType type, string name, int depth)
    {
        CountColumn(depth);
        return PlanType(type, name, depth) with { Name = name };
    }

    private AvroPlan PlanType(AvroType type, string name, int depth) => type.Kind switch
    {
        "record" when _enclosing.Contains(type) => new(AvroStep.Encoded, type) { Type = PrimitiveType.Binary },
        "record" => PlanRecord(type, depth),
        "union" => PlanUnion(type, name, depth),
        "array" => new AvroPlan(AvroStep.Array, type).AsList(PlanColumn(type.Element!, name, depth + 1)),
        "map" => new AvroPlan(AvroStep.Map, type).AsMap(
            new(AvroStep.Bytes, type) { Type = PrimitiveType.String }, PlanColumn(type.Element!, name, depth + 1)),
        _ => PlanPrimitive(type),
    };

    private AvroPlan PlanRecord(AvroType type, int depth)
    {
        _enclosing.Add(type);

        // A field of type null has no bytes. A column for it would conflict with the type that it gets later.
        var fields = type.Fields.Values
            .Where(field => field.Type.Kind != "null")
            .Select(field => PlanColumn(field.Type, ColumnName(field.Name, depth), depth + 1) with
            {
                Aliases = ColumnAliases.OfNames(field.Aliases.Select(alias => ColumnName(alias, depth))),
            })
            .DefaultIfEmpty(new AvroPlan(AvroStep.Present, type) { Name = PresentName, Type = PrimitiveType.Boolean })
            .ToArray();
        _enclosing.Remove(type);
        return new AvroPlan(AvroStep.Record, type).AsStruct(fields);
    }

    private AvroPlan PlanUnion(AvroType union, string name, int depth)
    {
        var types = union.Branches.FindAll(branch => branch.Kind != "null");
        var plan = types switch
        {
            [] => PlanPrimitive(union),
            [var only] => PlanType(only, name, depth),
            _ => new AvroPlan(AvroStep.Union, union)
                .AsStruct([.. types.Select(type => PlanColumn(type, NameOf(type), depth + 1))]),
        };
        return plan with { Branches = [.. union.Branches.Select(branch => types.IndexOf(branch))] };

        string NameOf(AvroType type) =>
            type.ShortName is { } own && types.Count(other => (other.ShortName ?? other.Kind) == own) == 1
                ? own
                : type.Name.Replace('.', '_');
    }
}
