using System.Runtime.InteropServices;
using System.Text.Json;
using FastLog.Iceberg.Columns;
using FastLog.Schemas;

namespace FastLog.Iceberg.Values;

/// <summary>Writes JSON into columns. It checks types only, as most serializers validate nothing.</summary>
internal sealed class JsonValueDecoder(JsonPlan root) : ValueDecoder
{
    private const int ShownCharsMax = 100;

    protected override void WriteColumns(FramedValue value, StructWriter row)
    {
        var body = value.Body;
        var json = new Utf8JsonReader(body, new JsonReaderOptions { MaxDepth = SchemaLimits.NestingMax });
        try
        {
            json.Read();
            if (root.Step == JsonStep.Single)
            {
                WriteValue(ref json, body, root.Children[0], row[root.Children[0].Index]);
            }
            else if (json.TokenType == JsonTokenType.StartObject)
            {
                WriteProperties(ref json, body, root, row);
            }
            else
            {
                throw WrongType(root);
            }

            // The reader throws if anything but white space follows.
            json.Read();
        }
        catch (JsonException)
        {
            throw JsonFaults.Of(body);
        }
    }

    private static InvalidDataException WrongType(JsonPlan plan) =>
        new($"{plan.Name} is no {(plan.Step == JsonStep.Map ? "object" : plan.Step.ToString().ToLowerInvariant())}");

    private static InvalidDataException Inexact(JsonPlan plan) =>
        new($"{plan.Name} has a number that a {plan.Type} cannot hold exactly");

    private static InvalidDataException NoUnicode(Exception cause) =>
        new("the value has a string that is not valid Unicode", cause);

    private void WriteValue(ref Utf8JsonReader json, ReadOnlySpan<byte> body, JsonPlan plan, ColumnWriter column)
    {
        switch (plan.Step, json.TokenType)
        {
            case (_, JsonTokenType.Null):
                break;
            case (JsonStep.Text, _):
                var start = (int)json.TokenStartIndex;
                json.Skip();
                ((PrimitiveWriter)column).WriteBytes(body[start..(int)json.BytesConsumed]);
                break;
            case (JsonStep.Boolean, JsonTokenType.True or JsonTokenType.False):
                ((PrimitiveWriter)column).WriteBoolean(json.GetBoolean());
                break;
            case (JsonStep.Integer, JsonTokenType.Number):
                ((PrimitiveWriter)column).WriteLong(JsonNumbers.ToLong(json.ValueSpan) ?? throw Inexact(plan));
                break;
            case (JsonStep.Number, JsonTokenType.Number):
                ((PrimitiveWriter)column).WriteDouble(JsonNumbers.ToDouble(json.ValueSpan) ?? throw Inexact(plan));
                break;
            case (JsonStep.String, JsonTokenType.String):
                ((PrimitiveWriter)column).WriteBytes(ReadUtf8(ref json));
                break;
            case (JsonStep.Object, JsonTokenType.StartObject):
                ((StructWriter)column).Begin();
                WriteProperties(ref json, body, plan, (StructWriter)column);
                ((StructWriter)column).End();
                break;
            case (JsonStep.Array, JsonTokenType.StartArray):
                WriteArray(ref json, body, plan, (ListWriter)column);
                break;
            case (JsonStep.Map, JsonTokenType.StartObject):
                WriteMap(ref json, body, plan, (MapWriter)column);
                break;
            default:
                throw WrongType(plan);
        }
    }

    private void WriteProperties(ref Utf8JsonReader json, ReadOnlySpan<byte> body, JsonPlan plan, StructWriter columns)
    {
        Span<bool> isSeen = stackalloc bool[plan.Children.Length];
        var keys = Keys.BeginMap();
        MapWriter? undeclared = null;
        while (json.Read() && json.TokenType != JsonTokenType.EndObject)
        {
            var name = ReadChars(ref json);
            if (plan.Positions.TryGetValue(name, out var position))
            {
                if (isSeen[position])
                {
                    throw new InvalidDataException($"{plan.Name} has the property {name} twice");
                }

                isSeen[position] = true;
                var child = plan.Children[position];
                if (TryWriteProperty(ref json, body, child, columns[child.Index], plan.IsOpen))
                {
                    continue;
                }
            }

            if (!plan.IsOpen)
            {
                var shown = name[..Math.Min(name.Length, ShownCharsMax)];
                throw new InvalidDataException($"{plan.Name} has the property {shown}, which its schema forbids");
            }

            if (undeclared is null)
            {
                undeclared = (MapWriter)columns[plan.Children[^1].Index];
                undeclared.Begin();
            }

            WriteEntry(ref json, body, plan.Children[^1], undeclared, keys);
        }

        undeclared?.End();
    }

    /// <summary>False, with the reader still at the name, for a number that only the map of text keeps exactly.
    /// </summary>
    private bool TryWriteProperty(
        ref Utf8JsonReader json, ReadOnlySpan<byte> body, JsonPlan plan, ColumnWriter column, bool hasOther)
    {
        if (!hasOther || plan.Step != JsonStep.Number)
        {
            json.Read();
            WriteValue(ref json, body, plan, column);
            return true;
        }

        var ahead = json;
        ahead.Read();
        if (ahead.TokenType != JsonTokenType.Number)
        {
            WriteValue(ref ahead, body, plan, column);
        }
        else if (JsonNumbers.ToDouble(ahead.ValueSpan) is { } number)
        {
            ((PrimitiveWriter)column).WriteDouble(number);
        }
        else
        {
            return false;
        }

        json = ahead;
        return true;
    }

    private void WriteArray(ref Utf8JsonReader json, ReadOnlySpan<byte> body, JsonPlan plan, ListWriter list)
    {
        list.Begin();
        while (json.Read() && json.TokenType != JsonTokenType.EndArray)
        {
            CountElements(plan.LeafCount);
            list.Next();
            WriteValue(ref json, body, plan.Children[0], list.Element);
        }

        list.End();
    }

    private void WriteMap(ref Utf8JsonReader json, ReadOnlySpan<byte> body, JsonPlan plan, MapWriter map)
    {
        var keys = Keys.BeginMap();
        map.Begin();
        while (json.Read() && json.TokenType != JsonTokenType.EndObject)
        {
            WriteEntry(ref json, body, plan, map, keys);
        }

        map.End();
    }

    private void WriteEntry(ref Utf8JsonReader json, ReadOnlySpan<byte> body, JsonPlan plan, MapWriter map, int keys)
    {
        CountElements(plan.LeafCount);
        var key = ReadUtf8(ref json);
        Keys.Add(keys, key, plan.Name);
        map.Next();
        ((PrimitiveWriter)map.Key).WriteBytes(key);
        json.Read();
        WriteValue(ref json, body, plan.Children[1], map.Value);
    }

    private ReadOnlySpan<byte> ReadUtf8(ref Utf8JsonReader json)
    {
        if (!json.ValueIsEscaped)
        {
            return json.ValueSpan;
        }

        try
        {
            var text = Scratch(json.ValueSpan.Length);
            return text[..json.CopyString(text)];
        }
        catch (InvalidOperationException e)
        {
            throw NoUnicode(e);
        }
    }

    private ReadOnlySpan<char> ReadChars(ref Utf8JsonReader json)
    {
        try
        {
            var text = MemoryMarshal.Cast<byte, char>(Scratch(json.ValueSpan.Length * sizeof(char)));
            return text[..json.CopyString(text)];
        }
        catch (InvalidOperationException e)
        {
            throw NoUnicode(e);
        }
    }
}
