using System.Text;
using FastLog.Server.Commands;

namespace FastLog.Server.Tests.Commands;

public sealed class InputFormatTests
{
    private const string Export = """{"partition":0,"offset":0,"timestampMs":1,"value":""";
    private const string Valid = """{"key":"k","value":"v"}""";

    [Theory]
    [InlineData("\n" + Valid)]
    [InlineData("\uFEFF\r\n \t\r\n  " + Valid + "\r\n")]
    [InlineData("\n\uFEFF" + Valid)]
    [InlineData("""{"partition":null,"key":"k","value":"v"}""")]
    public async Task Blank_lines_and_null_fields_do_not_hide_records(string input) =>
        Assert.Equal(new InputFormat(HasRecords: true), await FormatOfAsync(input));

    [Theory]
    [InlineData("plain", true)]
    [InlineData("""{"sensor":"a","value":21.5}""", true)]
    [InlineData("\nplain\n\nthe value: 3\n", true)]
    [InlineData("[INFO] sent " + Valid, true)]
    [InlineData("""{"id":1,"price":{"value":3}}""" + "\n" + """{"id":2,"value":3}""" + "\n", true)]
    [InlineData("""{"event":"failed","source":{"partition":0,"offset":7,"timestampMs":1}}""", true)]
    [InlineData(Export + "null}", false)]
    public async Task Text_that_may_be_meant_as_records_is_stored_with_a_warning(string input, bool isJson)
    {
        var format = await FormatOfAsync(input, isJson);

        Assert.False(format.HasRecords);
        Assert.Contains("as text", format.Warning);
    }

    [Theory]
    [InlineData("\n\n")]
    [InlineData("""{"key":1}|{"value":2}""")]
    public async Task Empty_lines_and_pairs_in_json_stay_text(string input) =>
        Assert.False((await FormatOfAsync(input, hasTextOptions: true)).HasRecords);

    [Theory]
    [InlineData("[", "JSON lines")]
    [InlineData("\n{\n  \"value\": \"v\"\n}\n", "line 2: --json reads one object per line")]
    [InlineData("""[{"value":"v"}]""", "JSON lines")]
    [InlineData("partition,offset,timestampMs,key,value,headers", "JSON lines")]
    [InlineData("partition;offset;timestampMs;key;value;headers", "JSON lines")]
    [InlineData(Export + """{"size":9,"cut":true,"text":"v"}}""", "cut short")]
    [InlineData(Export + """{"size":1,"cut":false,"hex":"zz"}}""", "valid hex")]
    [InlineData(Export + """null,"headersCount":1}""", "fewer headers")]
    [InlineData(Export + """null,"reason":"late"}""", "reason is not a field")]
    [InlineData("""{"value":{"text":"v"}}""", "must be a string")]
    [InlineData("""{"Key":"k","Value":"v"}""", "Key is not a field")]
    [InlineData("""{"key":"k"}""", "value is missing")]
    [InlineData("""{"error":"timed out"}""", "records may be missing")]
    [InlineData("""{"partition":0,"offset":1,"payload":"v"}""", "payload is not a field")]
    [InlineData("{'key': 'k', 'value': None}", "line 1")]
    [InlineData("'{key:k,value:v}'", "line 1")]
    [InlineData("{“value”:“v”}", "line 1")]
    [InlineData(Valid + ",\n", "line 1")]
    [InlineData(Valid + "\r" + Valid, "line 1")]
    [InlineData("""{"key":"k","value":5,"note":1}""", "must be a string")]
    [InlineData("""{"kye":"k","value":"v"}""", "kye is not a field")]
    [InlineData("orders\n" + Export + "null,\"index\":0}\n", "line 2 is a record")]
    [InlineData("# orders\n\n" + Valid + "\n", "line 3 is a record")]
    public async Task Records_that_cannot_be_imported_are_refused(string input, string reason)
    {
        var refusal = await Assert.ThrowsAsync<InvalidDataException>(() => FormatOfAsync(input));

        Assert.Contains(reason, refusal.Message);
        Assert.Contains("--raw", refusal.Message);
    }

    private static async Task<InputFormat> FormatOfAsync(string input, bool isJson = true, bool hasTextOptions = false)
    {
        var lines = new LineReader(new MemoryStream(Encoding.UTF8.GetBytes(input)), int.MaxValue);
        InputFormat? format = null;
        while (format is null && await lines.ReadAsync(CancellationToken.None))
        {
            format = InputFormat.Of(lines, isJson, hasTextOptions);
        }

        // Deciding takes no line away, not even a blank one.
        Assert.True(lines.TryTake(out var first));
        Assert.Equal(input.Split('\n')[0].Trim('\uFEFF', '\r'), Encoding.UTF8.GetString(first));
        return Assert.NotNull(format);
    }
}
