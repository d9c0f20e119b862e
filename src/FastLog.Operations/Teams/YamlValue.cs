using FastLog.Security.Properties;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace FastLog.Operations.Teams;

/// <summary>
/// A part of a YAML document, with its line. A scalar stays the text that was typed, so that a topic named "no" or
/// "010" keeps its name. It is built from the parser's events because the library's own tree has no bound on aliases,
/// and a console reads these files inside a broker.
/// </summary>
internal sealed class YamlValue
{
    private const int DepthMax = 16;
    private const int SizeMax = 2_000_000;
    private const int CharsPerValue = 16;

    private readonly long _line;
    private string? _text;
    private List<YamlValue>? _items;
    private OrderedDictionary<string, (YamlValue Key, YamlValue Value)>? _fields;

    // How many values it has, with aliases written out. A long text counts as many, since lists of texts are joined.
    private int _size = 1;

    private YamlValue(long line) => _line = line;

    public string Text => _text ?? throw Fault(IsNull ? "the value is missing" : "expected a single value");

    public IReadOnlyList<YamlValue> Items =>
        _items ?? (IsNull ? [] : throw Fault("expected a list, whose items begin with '- '"));

    /// <summary>The items of a list, or a single value by itself.</summary>
    public IReadOnlyList<YamlValue> OneOrMany => _items ?? [this];

    public IReadOnlyList<(YamlValue Key, YamlValue Value)> Fields =>
        _fields is not null ? _fields.Values : IsNull ? [] : throw Fault("expected fields, such as 'name: value'");

    private bool IsNull => _text is null && _items is null && _fields is null;

    /// <summary>A field; null if it is absent.</summary>
    public YamlValue? this[string name] => _fields?.GetValueOrDefault(name).Value;

    /// <exception cref="FormatException">The text is not one YAML document; the message has the line.</exception>
    public static YamlValue Parse(string text)
    {
        // The parser would take a NUL for the end of the file.
        var parser = new Parser(new StringReader(text.Contains('\0') ? PropertiesFile.RequireText(text, 1) : text));
        try
        {
            parser.Consume<StreamStart>();
            YamlValue? root = null;
            while (parser.TryConsume<DocumentStart>(out _))
            {
                var document = Read(parser, [], depth: 0);
                parser.Consume<DocumentEnd>();
                root = document.IsNull ? root
                    : root is null ? document
                    : throw document.Fault("a second document begins here; join both, or use two files");
            }

            return root ?? throw new FormatException("the file is empty");
        }
        catch (YamlException e)
        {
            // The parser reports a tab where the surrounding mapping begins.
            var tab = Array.FindIndex(text.Split('\n'), line => line.TrimStart(' ').StartsWith('\t'));
            var problem = tab >= 0 && e.Message.Contains(" tab ", StringComparison.Ordinal)
                ? $"line {tab + 1}: YAML is indented with spaces, not tabs"
                : $"line {e.Start.Line}: invalid YAML: {Quoted.Plain(e.Message, 200)}";
            throw new FormatException(problem, e);
        }
        catch (Exception e) when (e is InvalidOperationException or ArgumentException)
        {
            throw new FormatException($"line {parser.Current?.End.Line ?? 1}: what follows is not valid YAML", e);
        }
    }

    public FormatException Fault(string problem) => new($"line {_line}: {problem}");

    /// <summary>Refuses any other field.</summary>
    public void AllowOnly(params string[] names)
    {
        if (Fields.Select(one => one.Key).FirstOrDefault(one => !names.Contains(one.Text)) is { } key)
        {
            throw key.Fault($"unknown field {Quoted.Value(key.Text)} (expected {string.Join(", ", names)})");
        }
    }

    public YamlValue Require(string name) => this[name] ?? throw Fault($"the field '{name}' is missing");

    private static YamlValue Read(Parser parser, Dictionary<AnchorName, YamlValue> anchors, int depth)
    {
        var value = new YamlValue(parser.Current!.Start.Line);
        if (parser.TryConsume<AnchorAlias>(out var alias))
        {
            return anchors.GetValueOrDefault(alias.Value)
                ?? throw value.Fault($"the alias {Quoted.Value($"*{alias.Value}")} has no anchor before it");
        }

        var start = parser.Consume<NodeEvent>();
        if (depth > DepthMax || (!start.Tag.IsEmpty && start.Tag.Value != "tag:yaml.org,2002:str"))
        {
            throw value.Fault(depth > DepthMax ? "the values are nested too deeply" : "tags are not supported");
        }

        if (start is Scalar scalar)
        {
            var isNull = scalar is { Style: ScalarStyle.Plain, Tag.IsEmpty: true, Value: "" or "~" or "null" };
            value._text = isNull ? null : PropertiesFile.RequireText(scalar.Value, (int)value._line);
            value._size += scalar.Value.Length / CharsPerValue;
        }
        else if (start is SequenceStart)
        {
            for (value._items = []; !parser.TryConsume<SequenceEnd>(out _);)
            {
                value._items.Add(ReadPart());
            }
        }
        else
        {
            for (value._fields = []; !parser.TryConsume<MappingEnd>(out _);)
            {
                var key = ReadPart();
                if (!value._fields.TryAdd(key.Text, (key, ReadPart())))
                {
                    throw key.Fault($"{Quoted.Value(key.Text)} is given twice");
                }
            }

            value.Merge();
        }

        if (!start.Anchor.IsEmpty)
        {
            anchors[start.Anchor] = value;
        }

        return value;

        YamlValue ReadPart()
        {
            var part = Read(parser, anchors, depth + 1);
            return (value._size += part._size) <= SizeMax ? part : throw value.Fault("the file has too many values");
        }
    }

    // With "<<: *defaults", a mapping takes the fields that it lacks from another one.
    private void Merge()
    {
        if (_fields!.Remove("<<", out var merged))
        {
            foreach (var field in merged.Value.OneOrMany.SelectMany(source => source.Fields))
            {
                _fields.TryAdd(field.Key.Text, field);
            }
        }
    }
}
