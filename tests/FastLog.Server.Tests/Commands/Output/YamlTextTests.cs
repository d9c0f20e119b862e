using System.Text.Json;
using FastLog.Operations;

namespace FastLog.Server.Tests.Commands.Output;

public sealed class YamlTextTests
{
    [Fact]
    public void Objects_and_lists_nest() => Assert.Equal(
        """
        - name: orders
          configs: {}
          partitions:
            - isr: [1, 2]
              offline: []
              end: null
        - - a
          - true
        """,
        YamlText.Of(JsonElement.Parse(
            """[{"name":"orders","configs":{},"partitions":[{"isr":[1,2],"offline":[],"end":null}]},["a",true]]""")));

    [Theory]
    [InlineData("", "")]
    [InlineData("No", "No")]
    [InlineData("null", "null")]
    [InlineData("1e3", "1e3")]
    [InlineData("a: b #c", "a: b #c")]
    [InlineData("line\n", "line\\n")]
    [InlineData("\"\\\U0001F600", "\\\"\\\\\\U0001F600")]
    public void A_string_that_would_mean_something_else_is_quoted(string text, string quoted) =>
        Assert.Equal($"- \"{quoted}\"", YamlText.Of(JsonSerializer.SerializeToElement(new[] { text })));
}
