using System.Globalization;
using System.Numerics;
using System.Text;
using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Tests.Columns;

/// <summary>Assembles the rows of a file by field id, as an engine does. Columns that it lacks are null.</summary>
internal sealed class ParquetRows
{
    private readonly Dictionary<int, FileField> _fields;
    private readonly Dictionary<int, Queue<(int Definition, int Repetition, byte[] Value)>> _columns = [];

    private ParquetRows(ParquetInput input, TableSchema schema)
    {
        _fields = input.FieldsById();
        foreach (var id in schema.Fields.SelectMany(LeafIds))
        {
            var entries = _columns[id] = new();
            foreach (var group in input.RowGroups())
            {
                ParquetInput.Read(
                    group,
                    _fields[id].Column,
                    (definition, repetition, value) => entries.Enqueue((definition, repetition, value.ToArray())));
            }
        }
    }

    public static List<Dictionary<string, object?>> Of(RowBuffer rows) =>
        Read(SampleRows.FileOf(rows).Bytes, rows.Schema);

    public static List<Dictionary<string, object?>> Read(ReadOnlyMemory<byte> file, TableSchema schema)
    {
        using var input = new ParquetInput(file);
        var reader = new ParquetRows(input, schema);
        var rows = Enumerable.Range(0, (int)input.RowCount).Select(_ => reader.ReadStruct(schema.Root)).ToList();
        Assert.All(reader._columns.Values, entries => Assert.Empty(entries));
        return rows;
    }

    public static string Show(object? value) => value switch
    {
        null => "null",
        bool flag => flag ? "true" : "false",
        string text => $"\"{text}\"",
        byte[] bytes => "0x" + Convert.ToHexString(bytes),
        Dictionary<string, object?> row => Braces(row.Select(pair => $"{pair.Key}: {Show(pair.Value)}")),
        List<KeyValuePair<object, object?>> map => Braces(map.Select(pair => $"{Show(pair.Key)}: {Show(pair.Value)}")),
        IEnumerable<object?> list => $"[{string.Join(", ", list.Select(Show))}]",
        _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
    };

    private static string Braces(IEnumerable<string> parts) => "{" + string.Join(", ", parts) + "}";

    private static object Decode(PrimitiveKind kind, byte[] value) => (kind, value.Length) switch
    {
        (PrimitiveKind.Boolean, _) => value[0] != 0,
        (PrimitiveKind.Int or PrimitiveKind.Date, _) => BitConverter.ToInt32(value),
        (PrimitiveKind.Float, _) => BitConverter.ToSingle(value),
        (PrimitiveKind.Double, 4) => (double)BitConverter.ToSingle(value),
        (PrimitiveKind.Double, _) => BitConverter.ToDouble(value),
        (PrimitiveKind.Decimal, _) => (Int128)new BigInteger(value, isBigEndian: value.Length > 8),
        (PrimitiveKind.String, _) => Encoding.UTF8.GetString(value),
        (PrimitiveKind.Binary or PrimitiveKind.Fixed or PrimitiveKind.Uuid, _) => value,
        _ => (long)new BigInteger(value),
    };

    private IEnumerable<int> LeafIds(Field field) => field.Type is PrimitiveType && _fields.ContainsKey(field.Id)
        ? [field.Id]
        : field.Type.Children.SelectMany(LeafIds);

    private Dictionary<string, object?> ReadStruct(StructType type) =>
        type.Fields.ToDictionary(field => field.Name, ReadValue);

    private object? ReadValue(Field field) =>
        !_fields.TryGetValue(field.Id, out var stored) || SkipBelow(field, stored.Definition) ? null : field.Type switch
        {
            StructType type => ReadStruct(type),
            ListType type => ReadElements(field, () => ReadValue(type.Element)),
            MapType type => ReadElements(field, () => KeyValuePair.Create(ReadValue(type.Key)!, ReadValue(type.Value))),
            _ => Decode(((PrimitiveType)field.Type).Kind, _columns[field.Id].Dequeue().Value),
        };

    private List<T> ReadElements<T>(Field field, Func<T> read)
    {
        var stored = _fields[field.Id];
        var elements = new List<T>();
        var more = !SkipBelow(field, stored.Definition + 1);
        while (more)
        {
            elements.Add(read());
            more = Agreed(field, id => _columns[id].TryPeek(out var next) && next.Repetition > stored.Repetition);
        }

        return elements;
    }

    private bool SkipBelow(Field field, int definition) =>
        Agreed(field, id => _columns[id].Peek().Definition < definition && _columns[id].TryDequeue(out _));

    // Engines take a group's structure from any of its leaves.
    private bool Agreed(Field field, Func<int, bool> ask) => LeafIds(field).Select(ask).Distinct().Single();
}
