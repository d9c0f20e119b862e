using System.Text.RegularExpressions;
using FastLog.Schemas;
using FastLog.Testing;
using static FastLog.Iceberg.Tests.Values.DecodedTable;

namespace FastLog.Iceberg.Tests.Values;

/// <summary>Random orders, which all three formats must turn into the same rows.</summary>
public sealed class ValuePropertyTests(ITestOutputHelper output)
{
    private const string AvroOrder = """
        {'type':'record','name':'Order','fields':[
          {'name':'id','type':'long'}, {'name':'note','type':['null','string']},
          {'name':'lines','type':{'type':'array','items':{'type':'record','name':'Line','fields':[
            {'name':'state','type':{'type':'enum','name':'State','symbols':['S0','S1']}},
            {'name':'prices','type':{'type':'array','items':'double'}},
            {'name':'flags','type':{'type':'map','values':'boolean'}}]}}}]}
        """;

    private const string ProtobufOrder = """
        int64 id = 1; optional string note = 2; repeated Line lines = 3;
        message Line { State state = 1; repeated double prices = 2; map<string, bool> flags = 3; }
        enum State { S0 = 0; S1 = 1; }
        """;

    private const string JsonOrder = """
        {'additionalProperties':false,'properties':{
          'id':{'type':'integer'}, 'note':{'type':['null','string']},
          'lines':{'type':'array','items':{'additionalProperties':false,'properties':{
            'state':{'enum':['S0','S1']},
            'prices':{'type':'array','items':{'type':'number'}},
            'flags':{'type':'object','additionalProperties':{'type':'boolean'}}}}}}}
        """;

    public static TheoryData<SchemaType> Formats => [SchemaType.Avro, SchemaType.Protobuf, SchemaType.Json];

    [Theory]
    [MemberData(nameof(Formats))]
    public void Rows_equal_their_values_whatever_damaged_values_lie_between(SchemaType format)
    {
        var (random, table) = (TestSeed.Begin(output), TableOf(format));
        Dictionary<int, string> expected = [];
        for (var round = 0; round < 100; round++)
        {
            var order = expected[table.Rows.RowCount] = RandomOrder(random, random.Next(4));
            var value = table.Encode(ToJson(order));
            Assert.Null(table.Add(value));
            table.Add(value[..random.Next(WireFormat.HeaderSize, value.Length)]);
            for (var damage = 0; damage < 4; damage++)
            {
                value[random.Next(WireFormat.HeaderSize, value.Length)] = (byte)random.Next(256);
                table.Add(value);
            }
        }

        var rows = table.ShowRows();
        Assert.Equal(expected.Values, expected.Keys.Select(index => rows[index]));
    }

    [Theory]
    [MemberData(nameof(Formats))]
    public void Decoding_allocates_nothing(SchemaType format)
    {
        var table = TableOf(format);
        var value = table.Encode(ToJson(RandomOrder(TestSeed.Begin(output), lines: 8)));

        var allocated = Allocations.OfSteadyState(() =>
        {
            table.Rows.Clear();
            table.Add(value);
        });

        Assert.Equal((0L, 1), (allocated, table.Rows.RowCount));
    }

    private static DecodedTable TableOf(SchemaType format) => new(format switch
    {
        SchemaType.Avro => Avro(AvroOrder),
        SchemaType.Protobuf => Proto(ProtobufOrder),
        _ => Json(JsonOrder),
    });

    private static string ToJson(string row) => Regex.Replace(row, @"(\w+):", "'$1':");

    private static string RandomOrder(Random random, int lines)
    {
        var id = random.NextInt64(long.MinValue, long.MaxValue) >> random.Next(64);
        var note = random.Next(3) == 0 ? "null" : $"'{new string('é', random.Next(3))}'";
        return $"{{id: {id}, note: {note}, lines: [{Several(lines, _ => Line())}]}}";

        string Line()
        {
            var prices = Several(random.Next(3), _ => $"{random.NextDouble()}");
            var flags = Several(random.Next(3), n => $"'k{n}': {(random.Next(2) == 0 ? "true" : "false")}");
            return $"{{state: 'S{random.Next(2)}', prices: [{prices}], flags: {{{flags}}}}}";
        }
    }

    private static string Several(int count, Func<int, string> item) =>
        string.Join(", ", Enumerable.Range(0, count).Select(item));
}
