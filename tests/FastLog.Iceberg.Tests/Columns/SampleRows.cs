using System.Numerics;
using System.Text;
using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Tests.Columns;

/// <summary>Short ways to spell schemas, and random schemas and rows.</summary>
internal static class SampleRows
{
    private static readonly PrimitiveType[] Primitives =
    [
        PrimitiveType.Boolean, PrimitiveType.Int, PrimitiveType.Long, PrimitiveType.Float, PrimitiveType.Double,
        PrimitiveType.Date, PrimitiveType.Time, PrimitiveType.Timestamp, PrimitiveType.TimestampTz,
        PrimitiveType.String, PrimitiveType.Binary, PrimitiveType.Uuid, PrimitiveType.Fixed(3),
        PrimitiveType.Decimal(9, 2), PrimitiveType.Decimal(18, 2), PrimitiveType.Decimal(19, 2),
    ];

    public static Field Optional(string name, IcebergType type) => new(0, name, type, false);

    public static Field Required(string name, IcebergType type) => new(0, name, type, true);

    public static StructType StructOf(params Field[] fields) => new(fields);

    public static ListType ListOf(IcebergType element) => new(Optional("element", element));

    public static MapType MapOf(IcebergType key, IcebergType value) =>
        new(Required("key", key), Optional("value", value));

    public static TableSchema SchemaOf(params Field[] fields) => TableSchema.WithFreshIds(StructOf(fields));

    public static ParquetFile FileOf(RowBuffer rows) =>
        ParquetFile.WriteAsync(rows, CancellationToken.None).GetAwaiter().GetResult();

    /// <summary>A buffer whose one column, "a", has these values.</summary>
    public static RowBuffer ColumnOf(IcebergType type, params object?[] values)
    {
        var rows = new RowBuffer(SchemaOf(Optional("a", type)));
        foreach (var value in values)
        {
            Add(rows, new() { ["a"] = value });
        }

        return rows;
    }

    public static StructType RandomStruct(Random random, int depth) => new(
    [
        .. Enumerable.Range(0, random.Next(1, 5))
            .Select(index => new Field(0, $"f{index}", RandomType(random, depth), random.Next(4) == 0)),
    ]);

    public static IcebergType RandomType(Random random, int depth) => (depth == 0 ? -1 : random.Next(5)) switch
    {
        0 => RandomStruct(random, depth - 1),
        1 => new ListType(new Field(0, "element", RandomType(random, depth - 1), random.Next(4) == 0)),
        2 => MapOf(PrimitiveType.String, RandomType(random, depth - 1)),
        _ => Primitives[random.Next(Primitives.Length)],
    };

    public static Dictionary<string, object?> RandomRow(Random random, StructType type) =>
        type.Fields.ToDictionary(field => field.Name, field => RandomValue(random, field));

    public static void Add(RowBuffer rows, Dictionary<string, object?> row)
    {
        rows.BeginRow();
        WriteFields(rows.Root, row);
        rows.EndRow();
    }

    /// <summary>Writes the fields backwards, and leaves closing them to their parents.</summary>
    public static void WriteFields(StructWriter writer, IEnumerable<KeyValuePair<string, object?>> fields)
    {
        foreach (var (name, value) in fields.Reverse())
        {
            Write(writer.Find(name)!, value);
        }
    }

    private static void Write(ColumnWriter writer, object? value)
    {
        switch (writer, value)
        {
            case (StructWriter group, Dictionary<string, object?> fields):
                group.Begin();
                WriteFields(group, fields);
                break;
            case (ListWriter list, List<object?> elements):
                list.Begin();
                foreach (var element in elements)
                {
                    list.Next();
                    Write(list.Element, element);
                }

                break;
            case (MapWriter map, List<KeyValuePair<object, object?>> entries):
                map.Begin();
                foreach (var entry in entries)
                {
                    map.Next();
                    Write(map.Value, entry.Value);
                    Write(map.Key, entry.Key);
                }

                map.End();
                break;
            case (PrimitiveWriter leaf, not null):
                Action write = value switch
                {
                    bool flag => () => leaf.WriteBoolean(flag),
                    int number => () => leaf.WriteInt(number),
                    long number => () => leaf.WriteLong(number),
                    float number => () => leaf.WriteFloat(number),
                    double number => () => leaf.WriteDouble(number),
                    Int128 number => () => leaf.WriteDecimal(number),
                    string text => () => leaf.WriteBytes(Encoding.UTF8.GetBytes(text)),
                    _ => () => leaf.WriteBytes((byte[])value),
                };
                write();
                break;
        }
    }

    private static object? RandomValue(Random random, Field field)
    {
        var some = Enumerable.Range(0, random.Next(4));
        return !field.IsRequired && random.Next(4) == 0 ? null : field.Type switch
        {
            StructType type => RandomRow(random, type),
            ListType type => some.Select(_ => RandomValue(random, type.Element)).ToList(),
            MapType type =>
                some.Select(key => KeyValuePair.Create((object)$"k{key}", RandomValue(random, type.Value))).ToList(),
            _ => RandomPrimitive(random, (PrimitiveType)field.Type),
        };
    }

    private static object RandomPrimitive(Random random, PrimitiveType type)
    {
        var bytes = new byte[200];
        random.NextBytes(bytes);
        return type.Kind switch
        {
            PrimitiveKind.Boolean => bytes[0] < 128,
            PrimitiveKind.Int => BitConverter.ToInt32(bytes),
            PrimitiveKind.Date => BitConverter.ToInt32(bytes) >> 12,
            PrimitiveKind.Timestamp or PrimitiveKind.TimestampTz => BitConverter.ToInt64(bytes) >> 8,
            PrimitiveKind.Float => BitConverter.ToSingle(bytes),
            PrimitiveKind.Double => BitConverter.ToDouble(bytes),
            PrimitiveKind.Decimal => (Int128)(new BigInteger(bytes) % BigInteger.Pow(10, type.Precision)),
            PrimitiveKind.String => new string('é', bytes[0] % 20),
            PrimitiveKind.Binary => bytes[..random.Next(bytes.Length)],
            PrimitiveKind.Uuid => bytes[..16],
            PrimitiveKind.Fixed => bytes[..type.Length],
            _ => BitConverter.ToInt64(bytes),
        };
    }
}
