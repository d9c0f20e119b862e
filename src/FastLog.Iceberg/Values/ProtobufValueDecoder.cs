using System.Globalization;
using System.Runtime.InteropServices;
using FastLog.Iceberg.Columns;
using FastLog.Schemas;
using FastLog.Schemas.ProtobufSchemas;

namespace FastLog.Iceberg.Values;

/// <summary>
/// Writes a Protobuf message into columns. A field may occur anywhere and often: the last scalar and the last member
/// of a oneof count, and messages merge. So each message is first scanned into one chain of occurrences per field.
/// </summary>
internal sealed class ProtobufValueDecoder(ProtobufPlan root) : ValueDecoder
{
    private const int KeptOccurrencesMax = 4096;
    private const int KeptJsonBytesMax = 64 << 10;
    private const int OccurrencesMax = ElementsMax + Planner.ColumnsMax;
    private const int Int32BytesMax = 11;
    private const int NanosPerMicro = 1000;
    private const int NanosMax = 999_999_999;
    private const long SecondsMax = (long.MaxValue / TimeSpan.MicrosecondsPerSecond) - 1;

    /// <summary>A stack for the messages that are open. Entry 0 is the zero that an absent field reads as.</summary>
    private readonly List<Occurrence> _found = [];
    private readonly List<byte> _json = [];

    protected override void WriteColumns(FramedValue value, StructWriter row)
    {
        var body = value.ReadMessage();
        try
        {
            _found.Add(default);
            _found.Add(new(new(0, WireType.Sized, 0, 0, body.Length), 0));
            WriteMessage(body, root, Chain.Of(1), row);
        }
        finally
        {
            Release(_found, KeptOccurrencesMax);
            Release(_json, KeptJsonBytesMax);
        }
    }

    private static void Release<T>(List<T> list, int keptMax)
    {
        list.Clear();
        list.Capacity = Math.Min(list.Capacity, keptMax);
    }

    /// <summary>Refuses a number that is too wide for its field, which Protobuf's parsers would truncate.</summary>
    private static long ToInteger(ProtobufPlan plan, ulong bits) => plan.Step switch
    {
        ProtobufStep.Boolean => bits == 0 ? 0 : 1,
        ProtobufStep.Int32 or ProtobufStep.Enum => (int)Within((long)bits, int.MinValue, uint.MaxValue, plan.Name),
        ProtobufStep.UInt32 => Within((long)bits, 0, uint.MaxValue, plan.Name),
        ProtobufStep.SInt32 => Within(WireReader.Unzigzag(bits), int.MinValue, int.MaxValue, plan.Name),
        ProtobufStep.SInt64 => WireReader.Unzigzag(bits),
        _ => (long)bits,
    };

    private static int PositionOf(ProtobufField field, ProtobufPlan message)
    {
        if (!message.Positions.TryGetValue(field.Number, out var position))
        {
            throw new InvalidDataException(
                $"the value has the field {field.Number}, which its schema of {message.Source!.FullName} lacks");
        }

        var plan = message.Children[position];
        var mayBePacked = plan is { Step: ProtobufStep.List, Wire: not WireType.GroupStart };
        return field.Wire == plan.Wire || (mayBePacked && field.Wire == WireType.Sized)
            ? position
            : throw new InvalidDataException($"{plan.Name} is not encoded as its type");
    }

    private int After(int at, Chain chain) => at == chain.Last ? 0 : _found[at].Next;

    private ProtobufField LastOf(Chain chain) => _found[chain.Last].Field;

    private void Scan(ReadOnlySpan<byte> body, ProtobufPlan message, Chain parts, Span<Chain> slots)
    {
        slots.Clear();
        for (var at = parts.First; at != 0; at = After(at, parts))
        {
            for (var reader = _found[at].Field.OpenIn(body); !reader.IsAtEnd;)
            {
                var field = ProtobufField.Read(ref reader);
                var position = PositionOf(field, message);
                Append(ref slots[message.Children[position].Slot], field, position);
            }
        }
    }

    private void Append(ref Chain chain, ProtobufField field, int position)
    {
        var at = _found.Count;
        if (at > OccurrencesMax)
        {
            throw new InvalidDataException($"the value has more than {ElementsMax} elements");
        }

        _found.Add(new(field, 0));
        if (chain.IsOf(position))
        {
            _found[chain.Last] = _found[chain.Last] with { Next = at };
            chain = chain with { Last = at };
        }
        else
        {
            chain = new(at, at, position);
        }
    }

    private void WriteValue(ReadOnlySpan<byte> body, ProtobufPlan plan, Chain chain, ColumnWriter column)
    {
        switch (plan.Step)
        {
            case ProtobufStep.Message or ProtobufStep.Timestamp:
                ((StructWriter)column).Begin();
                WriteMessage(body, plan, chain, column);
                ((StructWriter)column).End();
                break;
            case ProtobufStep.Wrapper:
                WriteMessage(body, plan, chain, column);
                break;
            case ProtobufStep.List:
                WriteList(body, plan, chain, (ListWriter)column);
                break;
            case ProtobufStep.Map:
                WriteMap(body, plan, chain, (MapWriter)column);
                break;
            case ProtobufStep.Encoded:
                ((PrimitiveWriter)column).WriteBytes(Merge(body, chain));
                break;
            case ProtobufStep.Json:
                _json.Clear();
                ProtobufJson.Append(_json, ((ProtoMessage)plan.Source!).WellKnown, Merge(body, chain));
                ((PrimitiveWriter)column).WriteBytes(CollectionsMarshal.AsSpan(_json));
                break;
            default:
                WriteScalar(body, plan, LastOf(chain), (PrimitiveWriter)column);
                break;
        }
    }

    private void WriteMessage(ReadOnlySpan<byte> body, ProtobufPlan plan, Chain parts, ColumnWriter column)
    {
        var outerCount = _found.Count;
        Span<Chain> slots = stackalloc Chain[plan.Children.Length];
        Scan(body, plan, parts, slots);
        switch (plan.Step)
        {
            case ProtobufStep.Wrapper:
                WriteValue(body, plan.Children[0], slots[0], column);
                break;
            case ProtobufStep.Timestamp:
                WriteTimestamp(plan, slots, (StructWriter)column);
                break;
            default:
                WriteFields(body, plan, slots, (StructWriter)column);
                break;
        }

        CollectionsMarshal.SetCount(_found, outerCount);
    }

    private void WriteFields(ReadOnlySpan<byte> body, ProtobufPlan message, Span<Chain> slots, StructWriter columns)
    {
        for (var position = 0; position < slots.Length; position++)
        {
            var field = message.Children[position];
            var isPresent = slots[field.Slot].IsOf(position);
            if (isPresent || field.DefaultsToZero)
            {
                WriteValue(body, field, isPresent ? slots[field.Slot] : default, columns[field.Index]);
            }
            else if (field.IsRequired)
            {
                throw new InvalidDataException($"{field.Name} is required, but missing");
            }
        }
    }

    private void WriteTimestamp(ProtobufPlan plan, Span<Chain> slots, StructWriter columns)
    {
        var seconds = Within((long)LastOf(slots[0]).Bits, -SecondsMax, SecondsMax, plan.Name);
        var nanos = (int)Within((long)LastOf(slots[1]).Bits, 0, NanosMax, plan.Name);
        var micros = (seconds * TimeSpan.MicrosecondsPerSecond) + (nanos / NanosPerMicro);
        ((PrimitiveWriter)columns[plan.Children[0].Index]).WriteLong(micros);
        ((PrimitiveWriter)columns[plan.Children[1].Index]).WriteInt(nanos % NanosPerMicro);
    }

    private void WriteList(ReadOnlySpan<byte> body, ProtobufPlan plan, Chain items, ListWriter list)
    {
        list.Begin();
        for (var at = items.First; at != 0; at = After(at, items))
        {
            var item = _found[at].Field;
            if (item.Wire == plan.Wire)
            {
                CountElements(plan.LeafCount);
                list.Next();
                WriteValue(body, plan.Children[0], Chain.Of(at), list.Element);
                continue;
            }

            for (var packed = item.OpenIn(body); !packed.IsAtEnd;)
            {
                CountElements(1);
                list.Next();
                var number = ProtobufField.ReadValue(ref packed, item.Number, plan.Wire);
                WriteScalar(body, plan.Children[0], number, (PrimitiveWriter)list.Element);
            }
        }

        list.End();
    }

    private void WriteMap(ReadOnlySpan<byte> body, ProtobufPlan plan, Chain entries, MapWriter map)
    {
        var (outerCount, keys) = (_found.Count, Keys.BeginMap());
        Span<Chain> slots = stackalloc Chain[2];
        map.Begin();
        for (var at = entries.First; at != 0; at = After(at, entries))
        {
            CountElements(plan.LeafCount);
            Scan(body, plan, Chain.Of(at), slots);
            Keys.Add(keys, KeyBytes(body, plan.Children[0], LastOf(slots[0])), plan.Name);
            map.Next();
            WriteValue(body, plan.Children[0], slots[0], map.Key);
            WriteValue(body, plan.Children[1], slots[1], map.Value);
            CollectionsMarshal.SetCount(_found, outerCount);
        }

        map.End();
    }

    /// <summary>Bytes that are the same for all encodings of one key.</summary>
    private ReadOnlySpan<byte> KeyBytes(ReadOnlySpan<byte> body, ProtobufPlan plan, ProtobufField key)
    {
        if (plan.Step == ProtobufStep.Bytes)
        {
            return key.BytesIn(body);
        }

        var bytes = Scratch(sizeof(long));
        MemoryMarshal.Write(bytes, ToInteger(plan, key.Bits));
        return bytes;
    }

    private ReadOnlySpan<byte> Merge(ReadOnlySpan<byte> body, Chain parts)
    {
        if (parts.First == parts.Last)
        {
            return LastOf(parts).BytesIn(body);
        }

        var merged = Scratch(LastOf(parts).End - _found[parts.First].Field.Start);
        var length = 0;
        for (var at = parts.First; at != 0; at = After(at, parts))
        {
            var part = _found[at].Field.BytesIn(body);
            part.CopyTo(merged[length..]);
            length += part.Length;
        }

        return merged[..length];
    }

    private void WriteScalar(ReadOnlySpan<byte> body, ProtobufPlan plan, ProtobufField field, PrimitiveWriter column)
    {
        switch (plan.Step)
        {
            case ProtobufStep.Present:
                column.WriteBoolean(true);
                break;
            case ProtobufStep.Boolean:
                column.WriteBoolean(field.Bits != 0);
                break;
            case ProtobufStep.Int32 or ProtobufStep.SInt32:
                column.WriteInt((int)ToInteger(plan, field.Bits));
                break;
            case ProtobufStep.UInt32 or ProtobufStep.Int64 or ProtobufStep.SInt64:
                column.WriteLong(ToInteger(plan, field.Bits));
                break;
            case ProtobufStep.UInt64:
                column.WriteDecimal(field.Bits);
                break;
            case ProtobufStep.Float:
                column.WriteFloat(BitConverter.UInt32BitsToSingle((uint)field.Bits));
                break;
            case ProtobufStep.Double:
                column.WriteDouble(BitConverter.UInt64BitsToDouble(field.Bits));
                break;
            case ProtobufStep.Enum:
                column.WriteBytes(NameOf((ProtoEnum)plan.Source!, (int)ToInteger(plan, field.Bits)));
                break;
            default:
                column.WriteBytes(field.BytesIn(body));
                break;
        }
    }

    private ReadOnlySpan<byte> NameOf(ProtoEnum type, int number)
    {
        if (type.Names.TryGetValue(number, out var name))
        {
            return ToUtf8(name);
        }

        var digits = Scratch(Int32BytesMax);
        number.TryFormat(digits, out var length, provider: CultureInfo.InvariantCulture);
        return digits[..length];
    }

    private readonly record struct Occurrence(ProtobufField Field, int Next);

    /// <summary>The occurrences of the field at a position. The members of a oneof displace each other's.</summary>
    private readonly record struct Chain(int First, int Last, int Position)
    {
        public static Chain Of(int occurrence) => new(occurrence, occurrence, 0);

        public bool IsOf(int position) => First != 0 && Position == position;
    }
}
