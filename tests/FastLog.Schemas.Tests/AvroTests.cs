using static FastLog.Schemas.Tests.Sample;

namespace FastLog.Schemas.Tests;

public sealed class AvroTests
{
    private const string Money = "{'type':'bytes','logicalType':'decimal','precision':6,'scale':2}";

    [Theory]
    [InlineData("{ 'type' : 'string' }", "'string'")]
    [InlineData("{'logicalType':'date','type':'int'}", "{'type':'int','logicalType':'date'}")]
    [InlineData(
        "{'aliases':['a.Old'],'z':1,'fields':[{'default':null,'doc':'é<','type':['null','a.R'],'name':'f'}],"
            + "'name':'a.R','type':'record'}",
        "{'type':'record','name':'R','namespace':'a','fields':[{'name':'f','type':['null','R'],'doc':'é<',"
            + "'default':null}],'z':1,'aliases':['Old']}")]
    public void The_canonical_form_is_that_of_the_Java_library(string text, string canonical)
    {
        Assert.Equal(Json(canonical), Sample.Avro(text).Canonical);
        Assert.Equal(Json(canonical), Sample.Avro(canonical).Canonical);
    }

    [Fact]
    public void Normalizing_sorts_properties()
    {
        var schema = Sample.Avro("{'type':'int','b':1,'a':2}");
        Assert.Equal(Json("{'type':'int','b':1,'a':2}"), schema.Canonical);
        Assert.Equal(Json("{'type':'int','a':2,'b':1}"), schema.Normalized);
    }

    [Fact]
    public void A_reference_stays_a_name_until_it_is_resolved()
    {
        const string Colour = "{'type':'enum','name':'C','namespace':'x','symbols':['RED']}";
        var text = Record("{'name':'c','type':'x.C'}");
        var schema = Sample.Avro(text, ("x.C", Colour));
        Assert.Equal(Json(text), schema.Canonical);
        Assert.Equal(Json(Record($"{{'name':'c','type':{Colour}}}")), schema.Format("resolved"));
        Assert.Contains("x.C is not defined", Refusal(() => Sample.Avro(text)));
    }

    [Theory]
    [InlineData("{'type':'record','name':'R','fields':[{'name':'a-b','type':'int'}]}", "{'a-b':1}")]
    [InlineData("{'type':'record','name':'a-b','fields':[]}", "{}")]
    [InlineData("{'type':'record','name':'R','namespace':'x.a-b','fields':[]}", "{}")]
    [InlineData("{'type':'enum','name':'E','symbols':['a-b']}", "'a-b'")]
    public void A_schema_with_a_forbidden_name_is_read_but_fails_the_check_of_names(string text, string record)
    {
        var stored = ParsedSchema.Parse(new(SchemaType.Avro, Json(text)));
        Assert.Equal(Json(record), stored.ToJson(stored.FromJson(Json(record))));
        Assert.StartsWith("\"a-b\" is not a name", Refusal(stored.CheckNames));
    }

    [Theory]
    [InlineData("{'type':'int','name':'N'}", "'int'")]
    [InlineData("{'type':'int','doc':'d','logicalType':'date'}", "{'type':'int','logicalType':'date'}")]
    [InlineData("{'type':'map','name':'N','values':'int'}", "{'type':'map','values':'int'}")]
    public void A_type_without_a_name_loses_the_keys_of_named_ones(string text, string canonical) =>
        Assert.Equal(Json(canonical), Sample.Avro(text).Canonical);

    [Fact]
    public void A_default_of_the_wrong_type_is_refused_when_new_and_counts_as_none_when_stored()
    {
        var text = Record("{'name':'f','type':'string','default':null}");
        Assert.Contains("the default of R.f is null", Refusal(() => Sample.Avro(text)));
        var stored = ParsedSchema.Parse(new(SchemaType.Avro, Json(text)));
        Assert.Equal("READER_FIELD_MISSING_DEFAULT_VALUE", Rules(stored, Sample.Avro(Record(""))));
    }

    [Theory]
    [InlineData("'string'", "'bytes'", "")]
    [InlineData("'bytes'", "'string'", "")]
    [InlineData("'int'", "'long'", "TYPE_MISMATCH")]
    [InlineData("['null','int']", "['null','int','string']", "MISSING_UNION_BRANCH")]
    [InlineData("'int'", "['null','int']", "TYPE_MISMATCH")]
    [InlineData("{'type':'fixed','name':'F','size':2}", "{'type':'fixed','name':'F','size':3}", "FIXED_SIZE_MISMATCH")]
    [InlineData("{'type':'fixed','name':'F','size':2}", "{'type':'fixed','name':'G','size':2}", "NAME_MISMATCH")]
    [InlineData("{'type':'fixed','name':'F','size':2,'aliases':['G']}", "{'type':'fixed','name':'G','size':2}", "")]
    public void Reading_follows_the_specification(string reader, string writer, string rules) =>
        Assert.Equal(rules, Rules(Sample.Avro(reader), Sample.Avro(writer)));

    [Theory]
    [InlineData(CompatibilityLevel.None, null)]
    [InlineData(CompatibilityLevel.Backward, null)]
    [InlineData(CompatibilityLevel.BackwardTransitive, "the new schema cannot read what version 1 wrote: R.a: ")]
    [InlineData(CompatibilityLevel.Forward, "version 2 cannot read what the new schema writes: R.b: ")]
    [InlineData(CompatibilityLevel.Full, "version 2 cannot read what the new schema writes: R.b: ")]
    public void A_refusal_names_version_direction_field_and_rule(CompatibilityLevel level, string? start)
    {
        var second = Sample.Avro(Record("{'name':'a','type':'int'},{'name':'b','type':'int'}"));
        var messages = Compatibility.Check(
            level,
            Sample.Avro(Record("{'name':'a','type':'int'}")),
            [(1, Sample.Avro(Record(""))), (2, second)]);
        Assert.Equal(start is null ? 0 : 1, messages.Count);
        Assert.All(messages, message => Assert.StartsWith(start, message));
        Assert.All(messages, message => Assert.EndsWith("(READER_FIELD_MISSING_DEFAULT_VALUE)", message));
    }

    [Theory]
    [InlineData("'long'", "-9223372036854775808", "FFFFFFFFFFFFFFFFFF01")]
    [InlineData("'float'", "'-Infinity'", "000080FF")]
    [InlineData("'bytes'", "'a\\u00FF'", "61FF")]
    [InlineData("['null','string']", "'é'", "0204C3A9")]
    [InlineData("{'type':'map','values':'boolean'}", "{'k':true}", "02026B0100")]
    [InlineData(Money, "-0.05", "FB")]
    [InlineData(
        "{'type':'fixed','name':'F','size':3,'logicalType':'decimal','precision':4,'scale':1}", "-0.1", "FFFFFF")]
    public void Records_become_JSON_and_back(string type, string json, string hex)
    {
        Assert.Equal(hex, Convert.ToHexString(Sample.Avro(type).FromJson(Json(json))));
        Assert.Equal(Json(json), Sample.Avro(type).ToJson(Convert.FromHexString(hex)));
    }

    [Fact]
    public void A_union_takes_its_branch_by_name_too_and_defaults_fill_in()
    {
        var schema = Sample.Avro(Record("{'name':'n','type':['int','long']},{'name':'d','type':'int','default':3}"));
        Assert.Equal([2, 2, 6], schema.FromJson(Json("{'n':{'long':1}}")));
    }

    [Fact]
    public void A_record_that_fits_two_branches_must_name_one()
    {
        static string Event(string name, string type) =>
            Record($"{{'name':'id','type':'{type}'}}").Replace("'R'", $"'{name}'");
        var schema = Sample.Avro($"[{Event("Named", "string")},{Event("Created", "int")},{Event("Deleted", "int")}]");

        Assert.Contains("both record Created and record Deleted", Refusal(() => schema.FromJson(Json("{'id':7}"))));
        Assert.Equal([2, 14], schema.FromJson(Json("{'Created':{'id':7}}")));
        Assert.Equal([4, 14], schema.FromJson(Json("{'Deleted':{'id':7}}")));
        Assert.Equal([0, 0], schema.FromJson(Json("{'id':''}")));
    }

    [Fact]
    public void A_record_keeps_its_branch_in_another_version_though_others_have_its_fields()
    {
        static string Event(string name) => Record("{'name':'id','type':'int'}").Replace("'R'", $"'{name}'");
        static ParsedSchema Map(string fields) => Sample.Avro($"{{'type':'map','values':{Record(fields)}}}");
        var events = $"[{Event("Created")},{Event("Deleted")}]";
        byte[] seven = [14];
        var before = Map($"{{'name':'e','type':{events}}},{{'name':'n','type':'int'}}");
        var after = Map("{'name':'n','type':['null','long']},{'name':'d','type':'int','default':3},"
            + $"{{'name':'e','type':{events}}}");

        Assert.Equal([2, 14], Sample.Avro(events).FromRecord(Sample.Avro(Event("Deleted")), seven));
        Assert.Contains(
            "no branch for record Paid",
            Refusal(() => Sample.Avro(events).FromRecord(Sample.Avro(Event("Paid")), seven)));
        Assert.Equal([2, 2, 65, 2, 10, 6, 2, 14, 0], after.FromRecord(before, new byte[] { 2, 2, 65, 2, 14, 10, 0 }));
        Assert.Contains(
            "d: record R has no such field",
            Refusal(() => before.FromRecord(after, new byte[] { 2, 2, 65, 2, 10, 6, 2, 14, 0 })));
    }

    [Theory]
    [InlineData("{}", "R.items: the field is missing")]
    [InlineData("{'items':[1],'other':1}", "R.other: record R has no such field")]
    [InlineData("{'items':[1,true]}", "R.items[1]: true is no decimal")]
    [InlineData("{'items':[0.001]}", "R.items[0]: 0.001 is no decimal with 6 digits, 2 of them after the point")]
    public void JSON_that_does_not_fit_is_refused_with_its_place(string json, string start)
    {
        var schema = Sample.Avro(Record($"{{'name':'items','type':['null',{{'type':'array','items':{Money}}}]}}"));
        Assert.StartsWith(start, Refusal(() => schema.FromJson(Json(json))));
    }
}
