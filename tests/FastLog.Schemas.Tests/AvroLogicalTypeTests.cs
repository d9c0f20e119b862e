using static FastLog.Schemas.Tests.Sample;

namespace FastLog.Schemas.Tests;

/// <summary>Changes of a logical type after which the same bytes would be another amount or time.</summary>
public sealed class AvroLogicalTypeTests
{
    private const string Altered = "LOGICAL_TYPE_MISMATCH";
    private const string Cents = "{'type':'bytes','logicalType':'decimal','precision':9,'scale':2}";
    private const string Fixed = "{'type':'fixed','name':'F','size':8,'logicalType':'decimal','precision':9,'scale':";
    private const string Millis = "{'type':'long','logicalType':'timestamp-millis'}";

    [Theory]
    [InlineData(Cents, "{'type':'bytes','logicalType':'decimal','precision':11,'scale':4}", Altered)]
    [InlineData(Cents, "{'type':'bytes','logicalType':'decimal','precision':9}", Altered)]
    [InlineData(Cents, "{'type':'bytes','logicalType':'big-decimal'}", Altered)]
    [InlineData(Cents, "'bytes'", Altered)]
    [InlineData(Cents, "'string'", Altered)]
    [InlineData("'string'", Cents, Altered)]
    [InlineData(Fixed + "2}", Fixed + "3}", Altered)]
    [InlineData(Fixed + "2}", Fixed + "2}", "")]
    [InlineData(Cents, "{'type':'bytes','logicalType':'decimal','precision':12,'scale':2}", "")]
    [InlineData(
        Cents, "{'type':'bytes','logicalType':'decimal','precision':8,'scale':2}", "DECIMAL_PRECISION_NARROWED")]
    [InlineData(Millis, "{'type':'long','logicalType':'timestamp-micros'}", Altered)]
    [InlineData(Millis, "{'type':'long','logicalType':'local-timestamp-millis'}", Altered)]
    [InlineData("{'type':'int','logicalType':'date'}", Millis, Altered)]
    [InlineData("{'type':'int','logicalType':'time-millis'}", "{'type':'long','logicalType':'time-micros'}", Altered)]
    [InlineData("'long'", Millis, "")]
    [InlineData(Millis, "'long'", "")]
    [InlineData("'string'", "{'type':'string','logicalType':'uuid'}", "")]
    public void A_change_is_judged_wherever_the_type_stands(string writer, string reader, string rules)
    {
        Func<string, string>[] places =
        [
            type => type,
            type => $"['null',{type}]",
            type => Record($"{{'name':'f','type':{{'type':'array','items':{{'type':'map','values':[{type}]}}}}}}"),
        ];

        Assert.All(
            places, place => Assert.Equal(rules, Rules(Sample.Avro(place(reader)), Sample.Avro(place(writer)))));
    }

    [Fact]
    public void The_refusal_names_the_field_and_both_scales()
    {
        var before = Record($"{{'name':'amount','type':{Cents}}}");

        var messages = Compatibility.Check(
            CompatibilityLevel.Backward,
            Sample.Avro(before.Replace("'scale':2", "'scale':4")),
            [(1, Sample.Avro(before))]);

        Assert.Contains("R.amount: decimal(9, 2) read as decimal(9, 4) would give another", Assert.Single(messages));
    }
}
