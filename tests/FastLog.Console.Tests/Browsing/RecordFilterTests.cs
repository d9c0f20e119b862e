using System.Text;
using FastLog.WebConsole.Browsing;

namespace FastLog.WebConsole.Tests.Browsing;

public sealed class RecordFilterTests
{
    private const string Order = """
        {"note": {"id": 1}, "id": 12345678901234567890, "paid": true, "a.b": null,
         "customer": {"name": "J\u00fcrgen", "city": "KÖLN"}, "items": [{"sku": "a"}, {"sku": "b", "tags": ["x"]}]}
        """;

    [Theory]
    [InlineData(null, "köln", false, false)]
    [InlineData(null, "köln", true, true)]
    [InlineData(null, "Jürgen", false, true)]
    [InlineData(null, "JÜRGEN", true, true)]
    [InlineData(null, "JÜRGEN", false, false)]
    [InlineData(null, @"J\u00fc", false, true)]
    [InlineData("id", "12345678901234567890", false, true)]
    [InlineData("id", "1", false, false)]
    [InlineData("paid", "true", false, true)]
    [InlineData("a.b", "null", false, true)]
    [InlineData("customer.name", "Jürgen", false, true)]
    [InlineData("customer.name", "JÜRGEN", false, false)]
    [InlineData("Customer.Name", "JÜRGEN", true, true)]
    [InlineData("customer.name", "Jür", false, false)]
    [InlineData("customer.name", "\"Jürgen\"", false, true)]
    [InlineData("customer.name", "\"J\\u00fcrgen\",", false, true)]
    [InlineData("customer.name", "\"Jürgen \"", false, false)]
    [InlineData("customer.name", "\"Jür\"gen\"", false, false)]
    [InlineData("customer.name", "\"\"", false, false)]
    [InlineData("name", "Jürgen", false, false)]
    [InlineData("customer", "Jürgen", false, false)]
    [InlineData("items.sku", "b", false, true)]
    [InlineData("items.tags", "x", false, true)]
    [InlineData("items.tags", null, false, true)]
    [InlineData("items.tag", null, false, false)]
    public void A_value_is_searched(string? field, string? text, bool ignoresCase, bool matches)
    {
        var filter = new RecordFilter(new("t", Search: text, Field: field, IgnoreCase: ignoresCase));

        Assert.Equal(matches, filter.Matches([], Encoding.UTF8.GetBytes(Order), default));
    }

    [Theory]
    [InlineData("""{"city": "K\u00f6ln"}""", "köln", true)]
    [InlineData("""{"city":"K\u00f6ln"}""", "\"city\": \"Köln\"", true)]
    [InlineData("""["K\\u00f6ln"]""", "köln", false)]
    [InlineData("""["a\/b \ud83d\ude00 \u00""", "a/b 😀", true)]
    [InlineData("\0\0\u0001\u0002", "258", true)]
    [InlineData("\0\u0001\u0002", "01 02", true)]
    [InlineData("abcd", "61 62", false)]
    public void A_text_is_found_as_the_page_shows_it(string value, string text, bool matches) => Assert.Equal(
        matches,
        new RecordFilter(new("t", Search: text, IgnoreCase: true)).Matches([], Encoding.UTF8.GetBytes(value), default));

    [Theory]
    [InlineData("")]
    [InlineData("id")]
    [InlineData("{\"x\": [")]
    [InlineData("{\"\\ud800\": 1}")]
    public void What_is_not_json_has_no_fields(string value) =>
        Assert.False(new RecordFilter(new("t", Field: "id")).Matches([], Encoding.UTF8.GetBytes(value), default));
}
