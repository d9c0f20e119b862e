using System.Text.Json;
using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Values;

namespace FastLog.Iceberg.Inference;

/// <summary>
/// Writes JSON without a schema into the columns that a table has, and the rest as text beside them. Half a list
/// cannot be taken back, so <see cref="Examine"/> first decides where each part goes.
/// </summary>
internal sealed class PlainJsonDecoder : ValueDecoder
{
    private const int NoColumn = -1;

    private readonly JsonColumn _root;
    private readonly JsonTokens _tokens = new();
    private long _objectsCount;
    private long _elementsCount;
    private bool _isSplit;

    public PlainJsonDecoder(StructType columns) => (_root, IsBare) = (JsonColumn.RootOf(columns), true);

    /// <summary>Whether inference would give the examined value more columns.</summary>
    public bool LacksColumns { get; private set; }

    /// <summary>Must precede the writing of each value.</summary>
    /// <returns>Null, or why the value is rejected.</returns>
    public string? Examine(ReadOnlySpan<byte> json)
    {
        (LacksColumns, _elementsCount) = (false, 0);
        try
        {
            _tokens.Read(json);
        }
        catch (InvalidDataException e)
        {
            _tokens.Trim();
            return e.Message;
        }

        _isSplit = _tokens[0].Type == JsonTokenType.StartObject && FitsObject(json, 0, _root);
        Keys.Clear();
        return null;
    }

    protected override void WriteColumns(FramedValue value, StructWriter row)
    {
        if (_isSplit)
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
        ref var token = ref _tokens[at];
        switch (column.Step, token.Type)
        {
            case (_, JsonTokenType.Null) or (JsonStep.Boolean, JsonTokenType.True or JsonTokenType.False):
                return true;
            case (JsonStep.Integer, JsonTokenType.Number)
                when JsonNumbers.ToLong(_tokens.JsonOf(json, at)) is { } integer:
                token.Note = integer;
                return true;
            case (JsonStep.Number, JsonTokenType.Number)
                when JsonNumbers.ToDouble(_tokens.JsonOf(json, at)) is { } real:
                token.Note = BitConverter.DoubleToInt64Bits(real);
                return true;
            case (JsonStep.String, JsonTokenType.String):
                // Only an escape by number can be invalid.
                return !token.IsEscaped || _tokens.JsonOf(json, at).IndexOf("\\u"u8) < 0
                    || _tokens.TryGetText(json, at, out _);
            case (JsonStep.Object, JsonTokenType.StartObject):
                return FitsObject(json, at, column);
            case (JsonStep.Array, JsonTokenType.StartArray):
                return FitsArray(json, at, column);
            default:
                return false;
        }
    }

    /// <summary>An element costs an entry in each of the list's columns, however few of them it fills.</summary>
    private bool FitsArray(ReadOnlySpan<byte> json, int at, JsonColumn column)
    {
        var countBefore = _elementsCount;
        for (var item = at + 1; item < _tokens[at].Next; item = _tokens[item].Next)
        {
            _elementsCount += column.LeafCount;
            if (_elementsCount > ElementsMax || !Fits(json, item, column.Children[0]))
            {
                _elementsCount = countBefore;
                return false;
            }
        }

        return true;
    }

    /// <summary>Any object fits, unless its names cannot be the keys of a map.</summary>
    private bool FitsObject(ReadOnlySpan<byte> json, int at, JsonColumn column)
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

            if (child is null)
            {
                LacksColumns = LacksColumns || JsonInference.TypeFor(column, text, _tokens, name + 1) is not null;
                _tokens[name].Note = NoColumn;
            }
            else
            {
                child.SeenIn = number;
                _tokens[name].Note = Fits(json, name + 1, child) ? position : NoColumn;
            }
        }

        return true;
    }

    private void WriteProperties(ReadOnlySpan<byte> json, int at, JsonColumn column, StructWriter writer)
    {
        for (var name = at + 1; name < _tokens[at].Next; name = _tokens[name + 1].Next)
        {
            if (_tokens[name].Note != NoColumn)
            {
                var child = column.Children[(int)_tokens[name].Note];
                WriteValue(json, name + 1, child, writer[child.Index]);
            }
            else if (_tokens[name + 1].Type != JsonTokenType.Null)
            {
                WriteOther(json, name, (MapWriter)writer[column.OtherIndex]);
            }
        }
    }

    /// <summary>The map stays open until its struct ends.</summary>
    private void WriteOther(ReadOnlySpan<byte> json, int name, MapWriter other)
    {
        if (!other.IsWritten)
        {
            other.Begin();
        }

        other.Next();
        WriteText(json, name, other.Key);
        ((PrimitiveWriter)other.Value).WriteBytes(_tokens.JsonOf(json, name + 1));
    }

    private void WriteText(ReadOnlySpan<byte> json, int at, ColumnWriter writer)
    {
        _ = _tokens.TryGetText(json, at, out var text);
        ((PrimitiveWriter)writer).WriteBytes(text);
    }

    private void WriteValue(ReadOnlySpan<byte> json, int at, JsonColumn column, ColumnWriter writer)
    {
        ref var token = ref _tokens[at];
        switch (token.Type)
        {
            case JsonTokenType.True or JsonTokenType.False:
                ((PrimitiveWriter)writer).WriteBoolean(token.Type == JsonTokenType.True);
                break;
            case JsonTokenType.Number when column.Step == JsonStep.Integer:
                ((PrimitiveWriter)writer).WriteLong(token.Note);
                break;
            case JsonTokenType.Number:
                ((PrimitiveWriter)writer).WriteDouble(BitConverter.Int64BitsToDouble(token.Note));
                break;
            case JsonTokenType.String:
                WriteText(json, at, writer);
                break;
            case JsonTokenType.StartObject:
                ((StructWriter)writer).Begin();
                WriteProperties(json, at, column, (StructWriter)writer);
                writer.End();
                break;
            case JsonTokenType.StartArray:
                var list = (ListWriter)writer;
                list.Begin();
                for (var item = at + 1; item < token.Next; item = _tokens[item].Next)
                {
                    list.Next();
                    WriteValue(json, item, column.Children[0], list.Element);
                }

                list.End();
                break;
        }
    }
}
