using System.Globalization;
using FastLog.Schemas;
using FastLog.Schemas.ProtobufSchemas;

namespace FastLog.Iceberg.Values;

/// <summary>Prints Google's Struct, Value and ListValue as the JSON that they stand for, in UTF-8.</summary>
internal static class ProtobufJson
{
    private const int NumberBytesMax = 32;

    public static void Append(List<byte> json, string? wellKnown, ReadOnlySpan<byte> message)
    {
        if (wellKnown == "Value")
        {
            AppendValue(json, message, 0);
        }
        else
        {
            AppendItems(json, message, isStruct: wellKnown == "Struct", 0);
        }
    }

    private static void AppendValue(List<byte> json, ReadOnlySpan<byte> message, int depth)
    {
        var reader = new WireReader(message);
        var kind = reader.IsAtEnd ? default : ProtobufField.Read(ref reader);
        switch (reader.IsAtEnd ? kind : default)
        {
            case { Number: 1, Wire: WireType.Varint, Bits: 0 }:
                json.AddRange("null"u8);
                break;
            case { Number: 2, Wire: WireType.Fixed64 }:
                AppendNumber(json, BitConverter.UInt64BitsToDouble(kind.Bits));
                break;
            case { Number: 3, Wire: WireType.Sized }:
                AppendString(json, kind.BytesIn(message));
                break;
            case { Number: 4, Wire: WireType.Varint }:
                json.AddRange(kind.Bits == 0 ? "false"u8 : "true"u8);
                break;
            case { Number: 5 or 6, Wire: WireType.Sized }:
                AppendItems(json, kind.BytesIn(message), isStruct: kind.Number == 5, depth + 1);
                break;
            default:
                throw NoJson();
        }
    }

    private static void AppendItems(List<byte> json, ReadOnlySpan<byte> message, bool isStruct, int depth)
    {
        ValueDecoder.CheckDepth(depth);
        json.AddRange(isStruct ? "{"u8 : "["u8);
        for (var reader = new WireReader(message); !reader.IsAtEnd;)
        {
            var item = ProtobufField.Read(ref reader) is { Number: 1, Wire: WireType.Sized } field
                ? field.BytesIn(message)
                : throw NoJson();
            if (isStruct)
            {
                AppendEntry(json, item, depth);
            }
            else
            {
                AppendValue(json, item, depth);
            }

            json.AddRange(reader.IsAtEnd ? ""u8 : ","u8);
        }

        json.AddRange(isStruct ? "}"u8 : "]"u8);
    }

    private static void AppendEntry(List<byte> json, ReadOnlySpan<byte> entry, int depth)
    {
        var (key, value) = (default(ProtobufField), default(ProtobufField));
        for (var reader = new WireReader(entry); !reader.IsAtEnd;)
        {
            (key, value) = ProtobufField.Read(ref reader) switch
            {
                { Number: 1, Wire: WireType.Sized } field when key == default => (field, value),
                { Number: 2, Wire: WireType.Sized } field when value == default => (key, field),
                _ => throw NoJson(),
            };
        }

        AppendString(json, key.BytesIn(entry));
        json.Add((byte)':');
        AppendValue(json, value.BytesIn(entry), depth);
    }

    private static void AppendNumber(List<byte> json, double number)
    {
        Span<byte> text = stackalloc byte[NumberBytesMax];
        if (!double.IsFinite(number) || !number.TryFormat(text, out var length, "R", CultureInfo.InvariantCulture))
        {
            throw NoJson();
        }

        json.AddRange(text[..length]);
    }

    /// <summary>Invalid UTF-8 is copied, so that the column refuses it. The library's writer replaces it.</summary>
    private static void AppendString(List<byte> json, ReadOnlySpan<byte> text)
    {
        var hex = "0123456789abcdef"u8;
        json.Add((byte)'"');
        foreach (var next in text)
        {
            if (next < ' ')
            {
                json.AddRange("\\u00"u8);
                json.Add(hex[next >> 4]);
                json.Add(hex[next & 0xF]);
            }
            else
            {
                json.AddRange(next is (byte)'"' or (byte)'\\' ? "\\"u8 : ""u8);
                json.Add(next);
            }
        }

        json.Add((byte)'"');
    }

    private static InvalidDataException NoJson() => new("a Struct, Value or ListValue holds what JSON cannot express");
}
