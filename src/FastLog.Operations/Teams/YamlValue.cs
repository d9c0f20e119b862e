using System.Globalization;
using System.Text.RegularExpressions;
using FastLog.Security.Properties;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace FastLog.Operations.Teams;

/// <summary>
/// A part of a YAML document, with its line. A scalar stays the text that was typed, so that a topic named "no" or
/// "010" keeps its name. It is built from the parser's events because the library's own tree has no bound on aliases,
/// and a console reads these files inside a broker.
/// </summary>
internal sealed partial class YamlValue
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

    public bool IsNull => _text is null && _items is null && _fields is null;

    /// <summary>The value as a boolean of YAML 1.1, which Ansible and Kubernetes read; null if it is none.</summary>
    public bool? Boolean => _text?.ToUpperInvariant() switch
    {
        "TRUE" or "YES" or "Y" or "ON" => true,
        "FALSE" or "NO" or "N" or "OFF" => false,
        _ => null,
    };

    /// <summary>The value as a number, such as 604_800_000, 0x400 or Helm's 6.048e+08; null if it is none.</summary>
    public double? Number =>
        double.TryParse(Digits, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <summary>The same, exact and without a fraction. 86.000 is none, because its writer may mean 86000.</summary>
    public long? WholeNumber =>
        long.TryParse(Digits, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
        && !Thousands().IsMatch(Text) ? number : null;

    private string? Digits => _text?.Replace("_", "", StringComparison.Ordinal) switch
    {
        // Helm keeps numbers as doubles, which rounds the largest long up.
        "9.223372036854776e+18" => long.MaxValue.ToString(CultureInfo.InvariantCulture),
        ['0', 'x', .. var hex]
            when ulong.TryParse(hex, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var number) =>
            number.ToString(CultureInfo.InvariantCulture),
        var digits => digits,
    };

    /// <summary>A field; null if it is absent.</summary>
    public YamlValue? this[string name] => _fields?.GetValueOrDefault(name).Value;

    /// <summary>The documents of a text that are not empty. Later ones may use the anchors of earlier ones.</summary>
    /// <exception cref="FormatException">The text is not YAML, or empty; the message has the line.</exception>
    public static IReadOnlyList<YamlValue> Parse(string text)
    {
        // The parser would take a NUL for the end of the file.
        var parser = new Parser(new StringReader(text.Contains('\0') ? PropertiesFile.RequireText(text, 1) : text));
        try
        {
            parser.Consume<StreamStart>();
            var (file, documents) = (new YamlValue(1), new List<YamlValue>());
            var anchors = new Dictionary<AnchorName, YamlValue>();
            while (parser.TryConsume<DocumentStart>(out _))
            {
                documents.Add(file.Count(Read(parser, anchors, depth: 0)));
                parser.Consume<DocumentEnd>();
            }

            documents.RemoveAll(document => document.IsNull);
            return documents.Count > 0 ? documents : throw new FormatException("the file is empty");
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

    /// <summary>Refuses any other field. As in Compose files, those that begin with x- are the writer's own, and a
    /// place for anchors.</summary>
    public void AllowOnly(params string[] names)
    {
        var keys = Fields.Select(one => one.Key).Where(one => !one.Text.StartsWith("x-", StringComparison.Ordinal));
        if (keys.FirstOrDefault(one => !names.Contains(one.Text)) is { } key)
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
        if (depth > DepthMax || (!start.Tag.IsEmpty && !PlainTag().IsMatch(start.Tag.Value)))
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

        YamlValue ReadPart() => value.Count(Read(parser, anchors, depth + 1));
    }

    [GeneratedRegex(@"\Atag:yaml\.org,2002:(str|int|float|bool|seq|map)\z")]
    private static partial Regex PlainTag();

    [GeneratedRegex(@"\A\d{1,3}\.\d{3}\z")]
    private static partial Regex Thousands();

    private YamlValue Count(YamlValue part) =>
        (_size += part._size) <= SizeMax ? part : throw Fault("the file has too many values");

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
