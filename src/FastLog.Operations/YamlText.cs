using System.Text.Json;
using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace FastLog.Operations;

/// <summary>Writes a JSON document as YAML that readers of versions 1.1 and 1.2 take for the same data.</summary>
public static partial class YamlText
{
    /// <summary>The document in block style, without the end of its last line.</summary>
    public static string Of(JsonElement document)
    {
        using var text = new StringWriter();
        var emitter = new Emitter(text, EmitterSettings.Default.WithIndentedSequences().WithNewLine("\n"));
        ParsingEvent[] events = [new StreamStart(), new DocumentStart(), .. EventsOf(document), new DocumentEnd(true)];
        Array.ForEach(events, emitter.Emit);
        return text.ToString().TrimEnd('\n');
    }

    private static IEnumerable<ParsingEvent> EventsOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object =>
        [
            new MappingStart(),
            .. value.EnumerateObject().SelectMany(one => EventsOf(one.Value).Prepend(ScalarOf(one.Name))),
            new MappingEnd(),
        ],
        JsonValueKind.Array =>
        [
            new SequenceStart(default, default, isImplicit: true, StyleOf(value)),
            .. value.EnumerateArray().SelectMany(EventsOf),
            new SequenceEnd(),
        ],
        JsonValueKind.String => [ScalarOf(value.GetString()!)],
        _ => [new Scalar(value.GetRawText())],
    };

    // Lists of brokers and partitions read best in one line.
    private static SequenceStyle StyleOf(JsonElement list) =>
        list.EnumerateArray().All(item => item.ValueKind == JsonValueKind.Number)
            ? SequenceStyle.Flow
            : SequenceStyle.Block;

    private static Scalar ScalarOf(string text) => new(
        default, default, text, PlainWord().IsMatch(text) ? ScalarStyle.Plain : ScalarStyle.DoubleQuoted, true, true);

    // A topic may be called "no" or "1e3", and has to stay a string.
    [GeneratedRegex(@"\A(?!(y|n|yes|no|on|off|true|false|null)\z)[a-z_/][a-z0-9_./-]*\z", RegexOptions.IgnoreCase)]
    private static partial Regex PlainWord();
}
