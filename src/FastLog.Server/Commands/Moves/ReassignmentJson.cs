using System.Text.Json;
using FastLog.Client;

namespace FastLog.Server.Commands.Moves;

/// <summary>Reads the entries of a reassignment file, and says what is wrong with one that it cannot read.</summary>
/// <remarks>Other fields are ignored, as in Kafka's tool.</remarks>
internal static class ReassignmentJson
{
    private const string Example = """{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1,2]}]}""";
    private const int ShownCharsMax = 40;

    /// <exception cref="FormatException">The text is not such a file.</exception>
    public static List<Entry> Read(string text)
    {
        using var document = ParseJson(text);
        var root = new Node(document.RootElement, "$");
        root.Require(JsonValueKind.Object, $"an object such as {Example}");
        if (root.Field("version")?.Number("1") is not (null or 1) and var version)
        {
            throw Refusal($"has version {version} (expected 1)");
        }

        if (root.Field("partitions")?.Items("a list of partitions") is not [_, ..] entries)
        {
            throw Refusal(root.Field("topics") is null
                ? $"names no partitions (expected {Example})"
                : $"names topics to move, but no partitions with their replicas (expected {Example})");
        }

        return [.. entries.Select((entry, index) => ReadEntry(entry, $"entry {index + 1}"))];
    }

    public static FormatException Refusal(string reason) => new($"the reassignment file {reason}");

    private static JsonDocument ParseJson(string text)
    {
        if (string.IsNullOrWhiteSpace(text))
        {
            throw Refusal($"is empty (expected {Example})");
        }

        try
        {
            return JsonDocument.Parse(text);
        }
        catch (JsonException e)
        {
            throw Refusal(
                $"is not valid JSON in line {e.LineNumber + 1}, column {e.BytePositionInLine + 1}: "
                + $"{JsonRecord.Reason(e)} (expected {Example})");
        }
    }

    private static Entry ReadEntry(Node entry, string name)
    {
        entry.Require(JsonValueKind.Object, $"an object for {name}");
        var partition = new TopicAndPartition(
            Required("topic").Text("a topic's name in quotes"),
            Required("partition").Number("a partition's number from 0 on, without quotes"));
        int[] replicas = [.. Required("replicas").Items("a list of broker ids")
            .Select(id => id.Number("a broker id from 0 on, without quotes"))];
        var logDirs = entry.Field("log_dirs")?.Items("a list of log directories")
            .Select(path => path.Text("a path or \"any\" for each replica")).ToArray();
        return replicas.Length > 0
            ? new Entry(partition, replicas, logDirs)
            : throw Refusal($"has an empty list of replicas in {name}, for {partition}");

        Node Required(string field) => entry.Field(field) ?? throw Refusal($"has no \"{field}\" in {name}");
    }

    /// <summary>Where one partition is to be; without log directories, the brokers choose them.</summary>
    internal sealed record Entry(TopicAndPartition Partition, int[] Replicas, string[]? LogDirs);

    /// <summary>A value and its path in the file.</summary>
    private sealed record Node(JsonElement Value, string Path)
    {
        public Node? Field(string name) =>
            Value.TryGetProperty(name, out var found) && found.ValueKind != JsonValueKind.Null
                ? new Node(found, $"{Path}.{name}")
                : null;

        public void Require(JsonValueKind kind, string expected)
        {
            if (Value.ValueKind != kind)
            {
                throw Unexpected(expected);
            }
        }

        public List<Node> Items(string expected)
        {
            Require(JsonValueKind.Array, expected);
            return [.. Value.EnumerateArray().Select((item, index) => new Node(item, $"{Path}[{index}]"))];
        }

        public int Number(string expected)
        {
            Require(JsonValueKind.Number, expected);
            return Value.TryGetInt32(out var number) && number >= 0 ? number : throw Unexpected(expected);
        }

        public string Text(string expected)
        {
            Require(JsonValueKind.String, expected);
            try
            {
                return Value.GetString() is [_, ..] text ? text : throw Unexpected(expected);
            }
            catch (InvalidOperationException)
            {
                // An escape names half of a surrogate pair.
                throw Unexpected("valid Unicode text");
            }
        }

        private FormatException Unexpected(string expected)
        {
            var shown = Value.ValueKind switch
            {
                JsonValueKind.Object => "an object",
                JsonValueKind.Array => "a list",
                _ when Value.GetRawText() is { Length: > ShownCharsMax } text => $"{text[..ShownCharsMax]}...",
                _ => Value.GetRawText(),
            };
            return Refusal($"has {shown} at {Path} (expected {expected})");
        }
    }
}
