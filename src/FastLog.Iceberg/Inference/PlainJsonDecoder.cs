using System.Globalization;
using System.Text.Json;
using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Values;

namespace FastLog.Iceberg.Inference;

/// <summary>
/// Writes JSON without a schema into the columns that a table has. Half a list cannot be taken back, so
/// <see cref="Examine"/> first decides where each part goes.
/// </summary>
/// <remarks>
/// What a field's first column cannot hold is always kept as text beside it, even if a second column takes it. So one
/// query finds it in all rows, whichever release wrote them.
/// </remarks>
internal sealed class PlainJsonDecoder : ValueDecoder
{
    private const int NoColumn = -1;

    private readonly JsonColumn _root;
    private readonly ColumnRoom _room;
    private readonly JsonTokens _tokens = new();
    private long _objectsCount;
    private long _elementsCount;

    public PlainJsonDecoder(StructType columns, ColumnRoom room)
    {
        (_root, _room, IsBare) = (JsonColumn.RootOf(columns), room, true);
        Tally = new MisfitTally(_root);
    }

    /// <summary>Where inference may give the examined value more columns.</summary>
    public ColumnLacks Lacks { get; } = new();

    public MisfitTally Tally { get; }

    /// <summary>Whether the examined value is an object whose properties can be stored apart.</summary>
    public bool IsSplit { get; private set; }

    /// <inheritdoc cref="JsonInference.IsUnsure"/>
    public bool IsUnsureOf(JsonSample sample) => JsonInference.IsUnsure(sample.Root, _root);

    /// <summary>Must precede the writing of each value.</summary>
    /// <returns>Null, or why the value is rejected.</returns>
    public string? Examine(ReadOnlySpan<byte> json)
    {
        _elementsCount = 0;
        Lacks.Truncate(0);
        try
        {
            _tokens.Read(json);
        }
        catch (InvalidDataException e)
        {
            _tokens.Trim();
            return e.Message;
        }

        IsSplit = _tokens[0].Type == JsonTokenType.StartObject && Fits(json, 0, _root);
        Keys.Clear();
        return null;
    }

    protected override void WriteColumns(FramedValue value, StructWriter row)
    {
        Tally.CountRow(IsSplit);
        if (IsSplit)
        {
            WriteProperties(value.Body, 0, _root, row);
        }
        else
        {
            ((PrimitiveWriter)row[_root.WholeIndex]).WriteBytes(_tokens.JsonOf(value.Body, 0));
        }

        _tokens.Trim();
    }

    private bool Fits(ReadOnlySpan<byte> json, int at, JsonColumn column)
    {
        var kind = _tokens.KindOf(json, at);
        if ((kind & column.Takes & (JsonKinds.Object | JsonKinds.Array)) == JsonKinds.None)
        {
            // Inference chooses no double for large digits, but producers print whole doubles as those too.
            return (kind & (column.Takes | JsonKinds.Null)) != JsonKinds.None
                || (column.Takes == JsonKinds.Doubles && kind is JsonKinds.Large or JsonKinds.Huge
                    && JsonNumbers.ToDouble(_tokens.JsonOf(json, at)) is not null);
        }

        var (elementsCount, lacksCount) = (_elementsCount, Lacks.Count);
        if (column.IsStruct ? FitsStruct(json, at, column) : FitsElements(json, at, column))
        {
            return true;
        }

        _elementsCount = elementsCount;
        Lacks.Truncate(lacksCount);
        return false;
    }

    /// <summary>An element costs an entry in each column of its list or map, however few of them it fills.</summary>
    private bool FitsElements(ReadOnlySpan<byte> json, int at, JsonColumn column)
    {
        var (keys, nameTokens) = column.IsMap ? (Keys.BeginMap(), 1) : (0, 0);
        for (var item = at + 1; item < _tokens[at].Next; item = _tokens[item + nameTokens].Next)
        {
            _elementsCount += column.LeafCount;
            if (_elementsCount > ElementsMax
                || (nameTokens > 0 && !(_tokens.TryGetText(json, item, out var key) && Keys.TryAdd(keys, key)))
                || !Fits(json, item + nameTokens, column.Children[0]))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Any object fits, unless its names cannot be the keys of a map.</summary>
    private bool FitsStruct(ReadOnlySpan<byte> json, int at, JsonColumn column)
    {
        var (number, keys, position) = (++_objectsCount, Keys.BeginMap(), NoColumn);
        for (var name = at + 1; name < _tokens[at].Next; name = _tokens[name + 1].Next)
        {
            if (!_tokens.TryGetText(json, name, out var text))
            {
                return false;
            }

            position = column.Find(text, likely: position + 1);
            var child = position == NoColumn ? null : column.Children[position];
            if (child is null ? !Keys.TryAdd(keys, text) : child.SeenIn == number)
            {
                return false;
            }

            child?.SeenIn = number;
            var (isInFirst, isSettled) = child is null ? (false, DataNames.IsData(text)) : Place(json, name + 1, child);
            _tokens[name].Note = isInFirst ? position : NoColumn;
            if (!isSettled && _room.Allows(column, child, text)
                && JsonInference.ShowsType(json, _tokens, name + 1, column.Depth + 1))
            {
                Lacks.Add(column, _tokens.JsonOf(json, name), _tokens.KindsIn(json, name + 1));
            }
        }

        return true;
    }

    /// <summary>Whether a field's first column holds its value, and whether it needs no further column.</summary>
    private (bool IsInFirst, bool IsSettled) Place(ReadOnlySpan<byte> json, int at, JsonColumn first)
    {
        if (IsForMap(at, first))
        {
            // The struct comes last, because it is written first and needs its notes on the tokens.
            var isInMap = FindSecond(json, at, first) is not null;
            return (Fits(json, at, first), isInMap);
        }

        // The fields of a full struct cannot call for columns, so the struct calls for a map.
        return Fits(json, at, first)
            ? (true, !first.IsFull || !HasMisfits(at))
            : (false, FindSecond(json, at, first) is not null);
    }

    /// <summary>Whether the struct that an object was last fitted to keeps any of its values as text.</summary>
    private bool HasMisfits(int at)
    {
        for (var name = at + 1; name < _tokens[at].Next; name = _tokens[name + 1].Next)
        {
            if (_tokens[name].Note == NoColumn && _tokens[name + 1].Type != JsonTokenType.Null)
            {
                return true;
            }
        }

        return false;
    }

    private bool IsForMap(int at, JsonColumn first) =>
        first.Map is not null && _tokens[at].Type == JsonTokenType.StartObject;

    private JsonColumn? FindSecond(ReadOnlySpan<byte> json, int at, JsonColumn first)
    {
        foreach (var second in first.Seconds)
        {
            if (Fits(json, at, second))
            {
                return second;
            }
        }

        return null;
    }

    private void WriteProperties(ReadOnlySpan<byte> json, int at, JsonColumn column, StructWriter writer)
    {
        for (var name = at + 1; name < _tokens[at].Next; name = _tokens[name + 1].Next)
        {
            if (_tokens[name + 1].Type == JsonTokenType.Null)
            {
                continue;
            }

            if (_tokens[name].Note == NoColumn)
            {
                WriteMisfit(json, name, column, writer);
                continue;
            }

            var first = column.Children[(int)_tokens[name].Note];
            first.ValuesCount++;
            first.MissesCount += IsForMap(name + 1, first) && HasMisfits(name + 1) ? 1 : 0;
            WriteValue(json, name + 1, first, writer[first.Index]);
            if (IsForMap(name + 1, first))
            {
                WriteSecond(json, name + 1, first, writer);
            }
        }
    }

    private void WriteMisfit(ReadOnlySpan<byte> json, int name, JsonColumn column, StructWriter writer)
    {
        // The map stays open until its struct ends.
        var other = (MapWriter)writer[column.OtherIndex];
        if (!other.IsWritten)
        {
            other.Begin();
        }

        var showsType = JsonInference.ShowsType(json, _tokens, name + 1, column.Depth + 1);
        _ = _tokens.TryGetText(json, name, out var text);
        other.Next();
        ((PrimitiveWriter)other.Key).WriteBytes(text);
        ((PrimitiveWriter)other.Value).WriteBytes(_tokens.JsonOf(json, name + 1));
        if (column.Find(text, likely: 0) is >= 0 and var position)
        {
            column.Children[position].ValuesCount++;
            column.Children[position].MissesCount++;
            WriteSecond(json, name + 1, column.Children[position], writer);
        }
        else if (column.Map is null && !_tokens.IsEmpty(name + 1))
        {
            Tally.CountWithoutColumn(column, isSuited: showsType && !DataNames.IsData(text));
        }
    }

    private void WriteSecond(ReadOnlySpan<byte> json, int at, JsonColumn first, StructWriter writer)
    {
        if (FindSecond(json, at, first) is { } second)
        {
            WriteValue(json, at, second, writer[second.Index]);
        }
    }

    private void WriteText(ReadOnlySpan<byte> json, int at, ColumnWriter writer)
    {
        _ = _tokens.TryGetText(json, at, out var text);
        ((PrimitiveWriter)writer).WriteBytes(text);
    }

    private void WriteValue(ReadOnlySpan<byte> json, int at, JsonColumn column, ColumnWriter writer)
    {
        switch (_tokens[at].Type)
        {
            case JsonTokenType.True or JsonTokenType.False:
                ((PrimitiveWriter)writer).WriteBoolean(_tokens[at].Type == JsonTokenType.True);
                break;
            case JsonTokenType.Number:
                WriteNumber(json, at, column, (PrimitiveWriter)writer);
                break;
            case JsonTokenType.String:
                WriteText(json, at, writer);
                break;
            case JsonTokenType.StartObject when column.IsStruct:
                ((StructWriter)writer).Begin();
                WriteProperties(json, at, column, (StructWriter)writer);
                writer.End();
                break;
            case JsonTokenType.StartObject:
                var map = (MapWriter)writer;
                map.Begin();
                for (var name = at + 1; name < _tokens[at].Next; name = _tokens[name + 1].Next)
                {
                    map.Next();
                    WriteText(json, name, map.Key);
                    WriteValue(json, name + 1, column.Children[0], map.Value);
                }

                map.End();
                break;
            case JsonTokenType.StartArray:
                var list = (ListWriter)writer;
                list.Begin();
                for (var item = at + 1; item < _tokens[at].Next; item = _tokens[item].Next)
                {
                    list.Next();
                    WriteValue(json, item, column.Children[0], list.Element);
                }

                list.End();
                break;
        }
    }

    private void WriteNumber(ReadOnlySpan<byte> json, int at, JsonColumn column, PrimitiveWriter writer)
    {
        var note = _tokens[at].Note;
        switch (column.Takes, _tokens.KindOf(json, at))
        {
            case (JsonKinds.Longs, JsonKinds.WholeFraction):
                writer.WriteLong(JsonNumbers.ToLong(_tokens.JsonOf(json, at))!.Value);
                break;
            case (JsonKinds.Longs, _):
                writer.WriteLong(note);
                break;
            case (JsonKinds.Doubles, JsonKinds.Large or JsonKinds.Huge):
                writer.WriteDouble(JsonNumbers.ToDouble(_tokens.JsonOf(json, at))!.Value);
                break;
            case (JsonKinds.Doubles, var kind):
                writer.WriteDouble(kind == JsonKinds.Small ? note : BitConverter.Int64BitsToDouble(note));
                break;
            default:
                writer.WriteDecimal(Int128.Parse(_tokens.JsonOf(json, at), CultureInfo.InvariantCulture));
                break;
        }
    }
}
