using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using FastLog.Proxy.Bodies;

namespace FastLog.Proxy.Tests;

/// <summary>Random bodies, written by the runtime's JSON writer in each of its styles.</summary>
public sealed class ParserTests(ITestOutputHelper output)
{
    private static readonly string[] Pieces = ["a", " ", "\"", "\\", "{", "}", "é", "😀", "\n", "/", "[", ","];

    private readonly Random _random = TestSeed.Begin(output);

    [Fact]
    public void Json_keys_and_values_mean_the_same_and_a_key_has_one_spelling()
    {
        for (var round = 0; round < 500; round++)
        {
            var (key, value) = (round % 5 == 0 ? Text() : Value(depth: 2), Value(depth: 4));
            var sent = new JsonObject { ["key"] = key, ["value"] = value };
            var body = new JsonObject { ["records"] = new JsonArray(sent) };

            var records = Enumerable.Range(0, 4)
                .Select(_ => BatchBody.Read(Written(body), DataFormat.Json, 1).Records.Single()).ToArray();

            Assert.All(records, record => Assert.True(JsonNode.DeepEquals(value, Parsed(record.Value))));
            Assert.All(records, record => Assert.True(JsonNode.DeepEquals(key, Parsed(record.Key))));
            var raw = $$"""{"records":[{"key":{{key?.ToJsonString().Replace(@"\uD83D\uDE00", "😀") ?? "null"}}}]}""";
            records = [.. records, .. BatchBody.Read(Encoding.UTF8.GetBytes(raw), DataFormat.Json, 1).Records];
            Assert.Single(records.Select(record => Convert.ToHexString(record.Key.Bytes?.ToArray() ?? [])).Distinct());
        }

        static JsonNode? Parsed(SentData data) => data.Bytes is { } bytes ? JsonNode.Parse(bytes.Span)! : null;
    }

    [Fact]
    public void Binary_and_string_data_come_out_as_they_went_in()
    {
        for (var round = 0; round < 500; round++)
        {
            var (bytes, text) = (new byte[_random.Next(20)], Text());
            _random.NextBytes(bytes);
            var base64 = Convert.ToBase64String(bytes).TrimEnd(round % 2 == 0 ? '=' : ' ');

            var record = RecordBody.Read(Written(new JsonObject
            {
                ["key"] = new JsonObject { ["data"] = text, ["type"] = "STRING" },
                ["value"] = new JsonObject { ["type"] = "BINARY", ["data"] = base64 },
            }));

            Assert.Equal(Encoding.UTF8.GetBytes(text), record.Key.Bytes!.Value.ToArray());
            Assert.Equal(bytes, record.Value.Bytes!.Value.ToArray());
        }
    }

    [Fact]
    public void A_stream_is_split_into_its_records_however_its_bytes_arrive()
    {
        for (var round = 0; round < 300; round++)
        {
            byte[][] records = [.. Enumerable.Range(0, 5).Select(_ => Written(new JsonObject { [Text()] = Value(3) }))];
            var stream = new Queue<byte>(
                records.SelectMany(record => record.Concat(" \r\n"u8[_random.Next(4)..].ToArray())));
            var (splitter, held, found) = (new RecordSplitter(), new List<byte>(), new List<byte[]>());

            while (stream.Count > 0)
            {
                var count = _random.Next(1, Math.Min(stream.Count, 30));
                held.AddRange(Enumerable.Range(0, count).Select(_ => stream.Dequeue()));
                List<Range> ranges = [];
                splitter.Split([.. held], ranges);
                found.AddRange(ranges.Select(range => held.ToArray()[range]));
                held.RemoveRange(0, splitter.FinishedBytes);
                splitter.DropFinished();
            }

            Assert.Equal(records, found);
            Assert.False(splitter.IsLost || splitter.IsInRecord);
        }
    }

    [Fact]
    public void A_damaged_body_is_read_or_refused_and_nothing_else()
    {
        var batch = """{"records":[{"key":"Y\/8=","value":"\ud83d\ude00","partition":"1"}],"value_schema":"\u00e9"}""";
        var record = """
            {"timestamp":"2024-02-05T20:14:42Z","headers":[{"n\u0061me":"a","value":"YQ"}],
            "key":{"type":"JSON","data":{"\ud83d\ude00":[1e3]}},"value":{"schema_id":1,"subject":"s","data":null}}
            """;
        var (readCount, refusedCount) = (0, 0);
        for (var round = 0; round < 20_000; round++)
        {
            var refusal = round % 2 == 0
                ? RecordBody.Read(Damaged(record)).Refusal
                : Record.Exception(() => BatchBody.Read(Damaged(batch), (DataFormat)_random.Next(6), 9));
            new RecordSplitter().Split(Damaged(record), []);

            Assert.True(refusal is null or ProxyException, refusal?.ToString());
            _ = refusal is null ? readCount++ : refusedCount++;
        }

        Assert.True(readCount > 100 && refusedCount > 100);
    }

    private byte[] Damaged(string text)
    {
        List<byte> bytes = [.. Encoding.UTF8.GetBytes(text)];
        for (var count = _random.Next(1, 3); count > 0; count--)
        {
            var at = _random.Next(bytes.Count);
            bytes.RemoveRange(at, Math.Min(_random.Next(3) * 3, bytes.Count - at));
            bytes.InsertRange(at, _random.Next(9) == 0 ? [0xFF] : Encoding.UTF8.GetBytes(Piece()));
        }

        return [.. bytes];
    }

    private byte[] Written(JsonNode node) => Encoding.UTF8.GetBytes(node.ToJsonString(new JsonSerializerOptions
    {
        WriteIndented = _random.Next(2) == 0,
        Encoder = _random.Next(2) == 0 ? null : System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    }));

    private string Piece() => _random.Next(4) == 0 ? "" : Pieces[_random.Next(Pieces.Length)];

    private string Text() => string.Concat(_random.GetItems(Pieces, _random.Next(6)));

    private JsonNode? Value(int depth) => _random.Next(depth == 0 ? 4 : 6) switch
    {
        0 => null,
        1 => JsonNode.Parse($"{_random.NextInt64()}{_random.NextInt64()}.{_random.Next(100)}0".TrimStart('0')),
        2 or 3 => Text(),
        4 => new JsonArray([.. Enumerable.Range(0, _random.Next(3)).Select(_ => Value(depth - 1))]),
        _ => new JsonObject(Enumerable.Range(0, _random.Next(3))
            .Select(index => KeyValuePair.Create(Text() + index, Value(depth - 1)))),
    };
}
