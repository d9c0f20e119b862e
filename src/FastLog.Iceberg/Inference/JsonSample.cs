using System.Text;
using FastLog.Iceberg.Values;

namespace FastLog.Iceberg.Inference;

/// <summary>The records from which columns are chosen. It keeps only their shape, so it can take many.</summary>
internal sealed class JsonSample
{
    public const int RecordsMax = 10_000;

    /// <summary>Stands for all names of an object that cannot get a column, or that are too many.</summary>
    public const string Unnamed = "";

    private const int BytesMax = 16 << 20;
    private const int ShapesMax = 10_000;

    // Twice what a table can have, since the names that it already has count too.
    private const int NamesMax = 2 * Planner.ColumnsMax;

    // More than a nested struct can have. Further names share a shape, so that one map does not use up all.
    private const int NestedNamesMax = ColumnRoom.NestedWidthMax + 100;

    private readonly JsonTokens _tokens = new();
    private readonly char[] _name = new char[DataNames.NameBytesMax];
    private long _bytes;
    private int _shapesCount;

    public JsonShape Root { get; } = new();

    public int RecordsCount { get; private set; }

    public bool IsFull => RecordsCount >= RecordsMax || _bytes >= BytesMax || _shapesCount >= ShapesMax;

    /// <summary>Whether the first record alone has more shapes than a sample keeps.</summary>
    public bool IsTruncated { get; private set; }

    /// <summary>A field that appears only in the last tenth is left to the sample that begins with it.</summary>
    public bool HasWatched(JsonShape field) => field.FirstRecord < RecordsCount - (RecordsCount / 10);

    public void Add(ReadOnlySpan<byte> json)
    {
        try
        {
            _tokens.Read(json);
            if (_tokens.KindOf(json, 0) == JsonKinds.Object)
            {
                AddProperties(json, 0, Root, depth: 0);
            }
        }
        catch (InvalidDataException)
        {
            // The record is rejected when its turn comes.
        }

        _tokens.Trim();
        (RecordsCount, _bytes) = (RecordsCount + 1, _bytes + json.Length);
    }

    private void AddValue(ReadOnlySpan<byte> json, int at, JsonShape shape, int depth)
    {
        if (!JsonInference.ShowsType(json, _tokens, at, depth))
        {
            return;
        }

        var kind = _tokens.KindOf(json, at);
        shape.Count(kind, RecordsCount);
        if (kind == JsonKinds.Object)
        {
            AddProperties(json, at, shape, depth);
        }
        else if (kind == JsonKinds.Array)
        {
            for (var item = at + 1; item < _tokens[at].Next; item = _tokens[item].Next)
            {
                AddValue(json, item, shape.Element ??= NewShape(), depth + 1);
            }
        }
    }

    private void AddProperties(ReadOnlySpan<byte> json, int at, JsonShape shape, int depth)
    {
        var properties = shape.Properties.GetAlternateLookup<ReadOnlySpan<char>>();
        var kinds = JsonKinds.None;
        for (var name = at + 1; name < _tokens[at].Next; name = _tokens[name + 1].Next)
        {
            kinds |= _tokens.KindOf(json, name + 1);
            var length = _tokens.TryGetText(json, name, out var text) && !DataNames.IsData(text)
                ? Encoding.UTF8.GetChars(text, _name)
                : 0;
            if (depth > 0 && shape.Properties.Count >= NestedNamesMax
                && !properties.ContainsKey(_name.AsSpan(0, length)))
            {
                length = Unnamed.Length;
            }

            if (!properties.TryGetValue(_name.AsSpan(0, length), out var property))
            {
                // One large record must not hide the fields at its top.
                if (shape.Properties.Count >= NamesMax || (depth > 0 && _shapesCount >= ShapesMax))
                {
                    IsTruncated |= depth > 0 && RecordsCount == 0;
                    continue;
                }

                properties[_name.AsSpan(0, length)] = property = NewShape();
            }

            property.MentionsCount++;
            AddValue(json, name + 1, property, depth + 1);
        }

        shape.CountProperties(kinds);
    }

    private JsonShape NewShape()
    {
        _shapesCount++;
        return new JsonShape();
    }
}
