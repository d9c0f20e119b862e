using System.Text.Json.Nodes;
using Avro;
using Avro.Generic;
using Avro.IO;
using FastLog.Testing;

namespace FastLog.Schemas.Tests;

/// <summary>
/// Holds our verdict against what happens when Apache.Avro writes records with one schema and reads them with another.
/// It cannot promote between string and bytes, so the schemas have no bytes; <see cref="AvroTests"/> covers that.
/// </summary>
[Trait("Speed", "Slow")]
public sealed class AvroResolutionTests(ITestOutputHelper output)
{
    private const int PairsCount = 1500;

    private static readonly (string Name, object? Value, string Default)[] Primitives =
    [
        ("null", null, "null"), ("boolean", true, "false"), ("int", -7, "1"), ("long", 1L << 40, "1"),
        ("float", 1.5f, "1.5"), ("double", 0.1, "1.5"), ("string", "é\"", "\"\""),
    ];

    [Fact]
    public void A_reader_is_called_compatible_exactly_if_it_reads_all_that_the_writer_writes()
    {
        var random = TestSeed.Begin(output);
        var compatible = 0;
        for (var i = 0; i < PairsCount; i++)
        {
            // Both come from one seed, and the reader leaves the common way at a few choices.
            var (shape, changes) = (random.Next(), random.Next());
            var writer = new Generator(shape, null).Record(3).ToJsonString();
            var reader = new Generator(shape, new(changes)).Record(3).ToJsonString();
            var plainReader = new Generator(shape, new(changes), isPlain: true).Record(3).ToJsonString();
            var (written, read) = (Schema.Parse(writer), Schema.Parse(plainReader));
            var ours = ParsedSchema.Parse(new(SchemaType.Avro, writer), isNew: true);
            var records = Values(written).Select(value => Write(written, value)).ToList();
            var verdict = ParsedSchema.Parse(new(SchemaType.Avro, reader), isNew: true).CheckReading(ours);

            Assert.True(
                records.All(bytes => CanRead(written, read, bytes)) == (verdict.Count == 0),
                $"writer {writer}\nreader {reader}\nverdict {string.Join("; ", verdict)}");
            Assert.All(records, bytes => Assert.True(CanRead(written, written, ours.FromJson(ours.ToJson(bytes)))));
            compatible += verdict.Count == 0 ? 1 : 0;
        }

        Assert.InRange(compatible, PairsCount / 5, PairsCount * 4 / 5);
    }

    /// <summary>Values that together take every branch of every union and every symbol of every enum.</summary>
    private static List<object?> Values(Schema schema)
    {
        switch (schema)
        {
            case UnionSchema union:
                return [.. union.Schemas.SelectMany(Values)];
            case EnumSchema symbols:
                return [.. symbols.Symbols.Select(symbol => new GenericEnum(symbols, symbol))];
            case FixedSchema bytes:
                return [new GenericFixed(bytes, new byte[bytes.Size])];
            case ArraySchema array:
                return [Values(array.ItemSchema).ToArray()];
            case MapSchema map:
                return [Values(map.ValueSchema).Index().ToDictionary(item => $"k{item.Index}", item => item.Item)];
            case RecordSchema record:
                var fields = record.Fields.ConvertAll(field => Values(field.Schema));
                return [.. Enumerable.Range(0, fields.Max(values => values.Count)).Select(round =>
                {
                    var value = new GenericRecord(record);
                    record.Fields.ForEach(one => value.Add(one.Name, fields[one.Pos][round % fields[one.Pos].Count]));
                    return value;
                })];
            default:
                return [Primitives.Single(primitive => primitive.Name == schema.Name).Value];
        }
    }

    private static byte[] Write(Schema schema, object? value)
    {
        using var bytes = new MemoryStream();
        new GenericWriter<object?>(schema).Write(value, new BinaryEncoder(bytes));
        return bytes.ToArray();
    }

    private static bool CanRead(Schema writer, Schema reader, byte[] bytes)
    {
        try
        {
            using var input = new MemoryStream(bytes);
            new GenericReader<object?>(writer, reader).Read(null, new BinaryDecoder(input));
            return input.Position == input.Length;
        }
        catch (AvroException)
        {
            return false;
        }
    }

    /// <summary>
    /// Makes schemas. A plain one means the same by the specification, but avoids two mistakes of Apache.Avro: it wants
    /// a default for a field that it found by its alias, and may refuse to read a union as a single type. So fields
    /// keep their old names, and a single type stands in a union of its own.
    /// </summary>
    private sealed class Generator(int shape, Random? changes, bool isPlain = false)
    {
        public JsonObject Record(int depth, string place = "r")
        {
            JsonArray fields = [];
            for (var i = Choose(place + "count", 3); i >= 0; i--)
            {
                var at = $"{place}_{i}";
                var type = Type(depth - 1, at);
                var field = new JsonObject { ["name"] = $"f{i}", ["type"] = type };
                if (Changes())
                {
                    var old = i + (10 * changes!.Next(2));
                    field["name"] = isPlain ? $"f{old}" : $"g{old}";
                    field["aliases"] = isPlain ? new JsonArray() : new JsonArray($"f{old}");
                }

                if (Choose(at + "default", 2) == 0 && (type is JsonArray union ? union[0] : type) is JsonValue simple)
                {
                    field["default"] = JsonNode.Parse(Primitives.Single(one => one.Name == (string)simple!).Default);
                }

                fields.Add(field);
            }

            return Named("record", place, "fields", fields);
        }

        private bool Changes() => changes?.Next(14) == 0;

        /// <summary>The same place gives the same choice in both schemas, unless the reader changes it.</summary>
        private int Choose(string place, int count) => Changes()
            ? changes!.Next(count)
            : new Random(place.Aggregate(shape, (hash, c) => (hash * 31) + c)).Next(count);

        private JsonObject Named(string kind, string place, string key, JsonNode content)
        {
            var type = new JsonObject { ["type"] = kind, ["name"] = kind + place, [key] = content };
            if (Changes())
            {
                type["name"] = "new" + kind + place;
                type["aliases"] = new JsonArray((changes!.Next(2) == 0 ? kind : "other" + kind) + place);
            }

            return type;
        }

        private JsonNode Type(int depth, string place)
        {
            if (Choose(place + "union", 3) == 0)
            {
                var branches = Enumerable.Range(0, 1 + Choose(place + "branches", 3))
                    .Select(index => Single(depth, index == 0 ? place : $"{place}u{index}"))
                    .DistinctBy(type => (type is JsonObject named ? named["name"] ?? named["type"] : type)!.ToString());
                return new JsonArray([.. branches]);
            }

            return isPlain ? new JsonArray(Single(depth, place)) : Single(depth, place);
        }

        private JsonNode Single(int depth, string place)
        {
            switch (Choose(place + "kind", depth > 0 ? 8 : 5))
            {
                case 3:
                    var symbols = "ABC"[..(1 + Choose(place + "symbols", 3))].Select(c => (JsonNode)$"{c}");
                    var type = Named("enum", place, "symbols", new JsonArray([.. symbols]));
                    if (Choose(place + "fallback", 2) == 0)
                    {
                        type["default"] = "A";
                    }

                    return type;
                case 4:
                    return Named("fixed", place, "size", 1 + Choose(place + "size", 2));
                case 5:
                    return new JsonObject { ["type"] = "array", ["items"] = Type(depth - 1, place + "a") };
                case 6:
                    return new JsonObject { ["type"] = "map", ["values"] = Type(depth - 1, place + "m") };
                case 7:
                    return Record(depth, place);
                default:
                    return Primitives[Choose(place + "primitive", Primitives.Length)].Name;
            }
        }
    }
}
