using FastLog.Iceberg.Format;
using ParquetSharp;
using ParquetSharp.Schema;

namespace FastLog.Iceberg.Columns;

/// <summary>A table's schema in Parquet's terms, with the field ids by which engines find the columns.</summary>
internal static class ParquetSchema
{
    private const int NoId = -1;

    public static GroupNode Of(TableSchema schema) =>
        Group("table", Repetition.Required, [.. schema.Fields.Select(NodeOf)], null, NoId);

    private static LogicalType AnnotationOf(IcebergType type) => type switch
    {
        ListType => LogicalType.List(),
        MapType => LogicalType.Map(),
        PrimitiveType { Kind: PrimitiveKind.Decimal } number => LogicalType.Decimal(number.Precision, number.Scale),
        PrimitiveType { Kind: PrimitiveKind.Date } => LogicalType.Date(),
        PrimitiveType { Kind: PrimitiveKind.Time } => LogicalType.Time(false, TimeUnit.Micros),
        PrimitiveType { Kind: PrimitiveKind.Timestamp } => LogicalType.Timestamp(false, TimeUnit.Micros, true),
        PrimitiveType { Kind: PrimitiveKind.TimestampTz } => LogicalType.Timestamp(true, TimeUnit.Micros, true),
        PrimitiveType { Kind: PrimitiveKind.String } => LogicalType.String(),
        PrimitiveType { Kind: PrimitiveKind.Uuid } => LogicalType.Uuid(),
        _ => LogicalType.None(),
    };

    private static Node NodeOf(Field field)
    {
        var repetition = field.IsRequired ? Repetition.Required : Repetition.Optional;
        using var annotation = AnnotationOf(field.Type);
        if (field.Type is PrimitiveType primitive)
        {
            var (physical, width) = StoredType.Of(primitive);
            var length = physical == PhysicalType.FixedLenByteArray ? width : -1;
            return new PrimitiveNode(field.Name, repetition, annotation, physical, length, field.Id);
        }

        Node[] children = [.. field.Type.Children.Select(NodeOf)];
        if (field.Type is not StructType)
        {
            var name = field.Type is ListType ? "list" : "key_value";
            children = [Group(name, Repetition.Repeated, children, null, NoId)];
        }

        return Group(field.Name, repetition, children, field.Type is StructType ? null : annotation, field.Id);
    }

    private static GroupNode Group(string name, Repetition repetition, Node[] children, LogicalType? annotation, int id)
    {
        // The group keeps its own references to the native nodes.
        var group = new GroupNode(name, repetition, children, annotation, id);
        Array.ForEach(children, child => child.Dispose());
        return group;
    }
}
