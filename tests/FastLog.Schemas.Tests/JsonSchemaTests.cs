using static FastLog.Schemas.Tests.Sample;

namespace FastLog.Schemas.Tests;

public sealed class JsonSchemaTests
{
    private const string Draft4 = "'$schema':'http://json-schema.org/draft-04/schema#'";
    private const string Draft2020 = "'$schema':'https://json-schema.org/draft/2020-12/schema'";
    private const string Closed = "'additionalProperties':false";

    [Fact]
    public void The_canonical_form_keeps_the_order_and_the_normalized_one_sorts()
    {
        var schema = JsonSchema("{ 'type': 'object',\n 'title': 'T<é>' }");
        Assert.Equal(Json("{'type':'object','title':'T<é>'}"), schema.Canonical);
        Assert.Equal(Json("{'title':'T<é>','type':'object'}"), schema.Normalized);
    }

    [Theory]
    [InlineData("{'properties':{'a':{'type':'integer'}}}", "{'a':1}", "{'a':'1'}", "/a: ")]
    [InlineData("{'required':['a']}", "{'a':1}", "{}", "the record: ")]
    [InlineData("{" + Closed + ",'patternProperties':{'^x':true}}", "{'x1':1}", "{'y':1}", "/y: is not allowed")]
    [InlineData("{'pattern':'^\\\\d+$'}", "'12'", "'1a'", "does not match")]
    [InlineData("{" + Draft4 + ",'minimum':1,'exclusiveMinimum':true}", "2", "1", "the record: ")]
    [InlineData("{" + Draft2020 + ",'prefixItems':[{'const':1}],'items':false}", "[1]", "[1,1]", "/1: ")]
    [InlineData("{'dependencies':{'a':['b']}}", "{'a':1,'b':1}", "{'a':1}", "the record: ")]
    [InlineData("{'type':'object','properties':{'n':{'$ref':'#'}}}", "{'n':{'n':{}}}", "{'n':{'n':1}}", "/n/n: ")]
    [InlineData("{'$ref':'#a','definitions':{'x':{'$id':'#a','type':'null'}}}", "null", "1", "the record: ")]
    [InlineData("{'items':{'$ref':'#/definitions/no'},'definitions':{'no':false}}", "[]", "[1]", "/0: is not allowed")]
    [InlineData("{'anyOf':[{'type':'array'}],'items':{'$ref':'#/anyOf/0'}}", "[[]]", "[1]", "/0: ")]
    public void Records_are_validated_in_every_draft(string text, string good, string bad, string reason)
    {
        var schema = JsonSchema(text);
        Assert.Equal(Json(good), schema.ToJson(schema.FromJson(Json(good))));
        Assert.Contains(reason, Refusal(() => schema.FromJson(Json(bad))));
    }

    [Theory]
    [InlineData("", "other.json")]
    [InlineData("'$id':'https://example.invalid/a/main.json',", "other.json")]
    [InlineData("", "https://example.invalid/other.json")]
    public void A_ref_finds_a_reference_and_nothing_else(string id, string name)
    {
        var text = $"{{{id}'items':{{'$ref':'{name}#/definitions/n'}}}}";
        var schema = JsonSchema(text, (name, "{'definitions':{'n':{'$ref':'#/definitions/m'},'m':{'maximum':1}}}"));
        schema.Validate("[1]"u8.ToArray());
        Assert.StartsWith("/0: ", Refusal(() => schema.Validate("[2]"u8.ToArray())));
        Assert.Contains("not among the schema's references", Refusal(() => JsonSchema(text)));
    }

    [Theory]
    [InlineData("{'type':'text'}")]
    [InlineData("{'properties':{'a':1}}")]
    [InlineData("{'pattern':'('}")]
    [InlineData("{'$ref':'#/nowhere'}")]
    [InlineData("{")]
    public void An_invalid_schema_is_refused(string text) => Refusal(() => JsonSchema(text));

    /// <summary>The looser schema reads what the tighter one wrote, and the reverse breaks the rule.</summary>
    [Theory]
    [InlineData("{'type':'number'}", "{'type':'integer'}", "TYPE_NARROWED")]
    [InlineData("{'maxLength':9}", "{'maxLength':5}", "MAX_LENGTH_DECREASED")]
    [InlineData("{}", "{'minItems':1}", "MIN_ITEMS_ADDED")]
    [InlineData("{'minimum':1}", "{'exclusiveMinimum':1}", "EXCLUSIVE_MINIMUM_ADDED")]
    [InlineData("{'multipleOf':0.1}", "{'multipleOf':0.3}", "MULTIPLE_OF_CHANGED")]
    [InlineData("{}", "{'pattern':'a'}", "PATTERN_ADDED")]
    [InlineData("{'enum':['a','b']}", "{'const':'a'}", "ENUM_ARRAY_NARROWED")]
    [InlineData("{}", "{'required':['a']}", "REQUIRED_ATTRIBUTE_ADDED")]
    [InlineData("{}", "{" + Closed + "}", "ADDITIONAL_PROPERTIES_REMOVED")]
    [InlineData("{}", "{'properties':{'a':{'type':'string'}}}", "PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL")]
    [InlineData(
        "{" + Closed + ",'properties':{'a':{}}}", "{" + Closed + "}", "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL")]
    [InlineData(
        "{'unevaluatedProperties':false,'allOf':[{'properties':{'a':{}}}]}",
        "{'unevaluatedProperties':false}",
        "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL")]
    [InlineData("{'items':{'type':['null','string']}}", "{'items':{'type':'string'}}", "TYPE_NARROWED")]
    [InlineData("{'oneOf':[{'type':'null'},{'type':'string'}]}", "{'type':'string'}", "TYPE_CHANGED")]
    [InlineData(
        "{'anyOf':[{'const':1},{'const':2},{'type':'null'}]}",
        "{'anyOf':[{'const':2},{'const':1}]}",
        "COMBINED_TYPE_SUBSCHEMAS_CHANGED")]
    [InlineData("{'allOf':[{'minimum':1}]}", "{'allOf':[{'maximum':5},{'minimum':1}]}", "MAXIMUM_ADDED")]
    [InlineData("{'not':{'type':'integer'}}", "{'not':{'type':'number'}}", "NOT_TYPE_EXTENDED")]
    [InlineData(
        "{'properties':{'n':{'$ref':'#'},'v':{'maximum':2}}}",
        "{'properties':{'n':{'$ref':'#'},'v':{'maximum':1}}}",
        "MAXIMUM_DECREASED")]
    [InlineData(
        "{'unevaluatedProperties':false,'properties':{'a':{'type':'null'}}}",
        "{'unevaluatedProperties':false}",
        "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL")]
    [InlineData(
        "{'unevaluatedItems':false,'prefixItems':[{},{'type':'null'}]}",
        "{'unevaluatedItems':false,'prefixItems':[{}]}",
        "TYPE_CHANGED")]
    [InlineData("{'additionalItems':true}", "{'additionalItems':false}", "TYPE_CHANGED")]
    public void A_reader_may_only_be_looser(string looser, string tighter, string rule)
    {
        Assert.Equal("", Rules(JsonSchema(looser), JsonSchema(tighter)));
        Assert.Equal("", Rules(JsonSchema(tighter), JsonSchema(tighter)));
        Assert.Equal(rule, Rules(JsonSchema(tighter), JsonSchema(looser)));
    }

    [Fact]
    public void A_list_and_a_tuple_cannot_read_each_other()
    {
        var (list, tuple) = (JsonSchema("{'items':{'type':'integer'}}"), JsonSchema("{'items':[{'type':'integer'}]}"));
        Assert.Equal("ITEM_ADDED_TO_OPEN_CONTENT_MODEL", Rules(tuple, list));
        Assert.Equal("TYPE_NARROWED", Rules(list, tuple));
    }

    [Fact]
    public void A_default_or_leniency_lets_a_property_be_added()
    {
        var required = JsonSchema("{" + Closed + ",'properties':{'a':{'default':1}},'required':['a']}");
        Assert.Equal("", Rules(required, JsonSchema("{" + Closed + "}")));
        Assert.Equal("", Rules(JsonSchema("{'properties':{'a':{'type':'string'}}}"), JsonSchema("{}"), lenient: true));
        Assert.Equal("", Rules(JsonSchema("{" + Closed + "}"), JsonSchema("{}"), lenient: true));
    }
}
