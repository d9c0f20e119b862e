using System.Buffers.Binary;
using System.Globalization;
using FastLog.Iceberg.Columns;
using FastLog.Schemas;
using FastLog.Schemas.AvroSchemas;

namespace FastLog.Iceberg.Values;

/// <summary>Writes Avro's binary encoding into columns, in one pass.</summary>
internal sealed class AvroValueDecoder(AvroPlan root) : ValueDecoder
{
    private const long MicrosPerMilli = TimeSpan.MicrosecondsPerMillisecond;
    private const long MillisMax = long.MaxValue / MicrosPerMilli;

    protected override void WriteColumns(FramedValue value, StructWriter row)
    {
        var reader = new WireReader(value.Body);
        WriteFields(ref reader, root, row);
        if (!reader.IsAtEnd)
        {
            throw new InvalidDataException($"the value has {reader.Rest.Length} more bytes than its schema describes");
        }
    }

    private static int ReadIndex(ref WireReader reader, int count, string column) =>
        (int)Within(reader.Zigzag(), 0, count - 1, column);

    private static ReadOnlySpan<byte> ReadBytes(ref WireReader reader, AvroPlan plan) =>
        reader.Take(plan.TakesRest ? reader.Rest.Length : plan.FixedSize ?? reader.Zigzag());

    /// <summary>Whether an array or a map has another item. Items come in blocks, each after its count.</summary>
    private static bool MoveNext(ref WireReader reader, ref long leftInBlock)
    {
        if (leftInBlock == 0 && (leftInBlock = reader.Zigzag()) < 0)
        {
            // The block's size in bytes follows a negated count.
            reader.Zigzag();
            leftInBlock = -leftInBlock;
        }

        return leftInBlock-- != 0;
    }

    private static Int128 ToUnscaled(ReadOnlySpan<byte> bigEndian, AvroPlan plan)
    {
        Int128 number = bigEndian.IsEmpty ? throw NoDecimal(plan) : (sbyte)bigEndian[0];
        foreach (var next in bigEndian[1..])
        {
            var shifted = number << 8;
            number = shifted >> 8 == number ? shifted | next : throw NoDecimal(plan);
        }

        return number;
    }

    private static InvalidDataException NoDecimal(AvroPlan plan) => new($"{plan.Name} is no decimal of its precision");

    private static void WriteTime(PrimitiveWriter column, long micros)
    {
        const string format = "HH:mm:ss.ffffff";
        Span<byte> text = stackalloc byte[format.Length];
        var time = new TimeOnly(micros * TimeSpan.TicksPerMicrosecond);
        time.TryFormat(text, out var length, format, CultureInfo.InvariantCulture);
        column.WriteBytes(text[..length]);
    }

    private void WriteFields(ref WireReader reader, AvroPlan record, StructWriter columns)
    {
        foreach (var field in record.Children)
        {
            WriteValue(ref reader, field, columns[field.Index]);
        }
    }

    private void WriteValue(ref WireReader reader, AvroPlan plan, ColumnWriter column)
    {
        var branch = plan.Branches is { } branches ? branches[ReadIndex(ref reader, branches.Length, plan.Name)] : 0;
        if (branch == AvroPlan.NullBranch)
        {
            return;
        }

        switch (column)
        {
            case PrimitiveWriter primitive:
                WritePrimitive(ref reader, plan, primitive);
                break;
            case StructWriter union when plan.Step == AvroStep.Union:
                union.Begin();
                WriteValue(ref reader, plan.Children[branch], union[plan.Children[branch].Index]);
                union.End();
                break;
            case StructWriter record:
                record.Begin();
                WriteFields(ref reader, plan, record);
                record.End();
                break;
            case ListWriter list:
                WriteArray(ref reader, plan, list);
                break;
            default:
                WriteMap(ref reader, plan, (MapWriter)column);
                break;
        }
    }

    private void WriteArray(ref WireReader reader, AvroPlan plan, ListWriter list)
    {
        list.Begin();
        for (var left = 0L; MoveNext(ref reader, ref left);)
        {
            CountElements(plan.LeafCount);
            list.Next();
            WriteValue(ref reader, plan.Children[0], list.Element);
        }

        list.End();
    }

    private void WriteMap(ref WireReader reader, AvroPlan plan, MapWriter map)
    {
        var keys = Keys.BeginMap();
        map.Begin();
        for (var left = 0L; MoveNext(ref reader, ref left);)
        {
            CountElements(plan.LeafCount);
            var key = reader.Take(reader.Zigzag());
            Keys.Add(keys, key, plan.Name);
            map.Next();
            ((PrimitiveWriter)map.Key).WriteBytes(key);
            WriteValue(ref reader, plan.Children[1], map.Value);
        }

        map.End();
    }

    private void WritePrimitive(ref WireReader reader, AvroPlan plan, PrimitiveWriter column)
    {
        var name = plan.Name;
        switch (plan.Step)
        {
            case AvroStep.Present:
                column.WriteBoolean(true);
                break;
            case AvroStep.Boolean:
                column.WriteBoolean(Within(reader.Take(1)[0], 0, 1, name) == 1);
                break;
            case AvroStep.Int:
                column.WriteInt((int)Within(reader.Zigzag(), int.MinValue, int.MaxValue, name));
                break;
            case AvroStep.Long:
                column.WriteLong(reader.Zigzag());
                break;
            case AvroStep.Float:
                column.WriteFloat(BinaryPrimitives.ReadSingleLittleEndian(reader.Take(sizeof(float))));
                break;
            case AvroStep.Double:
                column.WriteDouble(BinaryPrimitives.ReadDoubleLittleEndian(reader.Take(sizeof(double))));
                break;
            case AvroStep.Bytes:
                column.WriteBytes(ReadBytes(ref reader, plan));
                break;
            case AvroStep.Enum:
                var symbols = plan.Source.Symbols;
                column.WriteBytes(ToUtf8(symbols.GetAt(ReadIndex(ref reader, symbols.Count, name)).Key));
                break;
            case AvroStep.Decimal:
                column.WriteDecimal(ToUnscaled(ReadBytes(ref reader, plan), plan));
                break;
            case AvroStep.DecimalText:
                var numeral = AvroDecimal.ToText(ReadBytes(ref reader, plan).ToArray(), plan.Source);
                column.WriteBytes(ToUtf8(numeral ?? throw NoDecimal(plan)));
                break;
            case AvroStep.TimeMillis:
                WriteTime(column, Within(reader.Zigzag(), 0, TimeSpan.MillisecondsPerDay - 1, name) * MicrosPerMilli);
                break;
            case AvroStep.TimeMicros:
                WriteTime(column, Within(reader.Zigzag(), 0, TimeSpan.MicrosecondsPerDay - 1, name));
                break;
            case AvroStep.TimestampMillis:
                column.WriteLong(Within(reader.Zigzag(), -MillisMax, MillisMax, name) * MicrosPerMilli);
                break;
            case AvroStep.Encoded:
                var start = reader.Rest;
                Skip(ref reader, plan.Source, 0);
                column.WriteBytes(start[..^reader.Rest.Length]);
                break;
        }
    }

    private void Skip(ref WireReader reader, AvroType type, int depth)
    {
        CheckDepth(depth);
        CountElements(1);
        switch (type.Kind)
        {
            case "int" or "long" or "enum":
                reader.Varint();
                break;
            case "union":
                Skip(ref reader, type.Branches[ReadIndex(ref reader, type.Branches.Count, "a union")], depth);
                break;
            case "record":
                foreach (var (_, field) in type.Fields)
                {
                    Skip(ref reader, field.Type, depth + 1);
                }

                break;
            case "array" or "map":
                for (var left = 0L; MoveNext(ref reader, ref left);)
                {
                    reader.Take(type.Kind == "map" ? reader.Zigzag() : 0);
                    Skip(ref reader, type.Element!, depth + 1);
                }

                break;
            default:
                reader.Take(type.Kind switch
                {
                    "null" => 0,
                    "boolean" => 1,
                    "float" => sizeof(float),
                    "double" => sizeof(double),
                    "fixed" => type.Size,
                    _ => reader.Zigzag(),
                });
                break;
        }
    }
}
