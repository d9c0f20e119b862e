using FastLog.Server.Commands;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Tests.Commands.Output;

public sealed class OutputOptionTests
{
    [Theory]
    [InlineData("topic list --output yaml", "--json")]
    [InlineData("bench produce --output yaml", "--json")]
    [InlineData("consume t --output json", "--json")]
    [InlineData("consume t --output table", null)]
    [InlineData("share consume t --group g --output json", "--json")]
    [InlineData("log dump data --output json", "--json")]
    [InlineData("log verify data --output json", "--json")]
    public void Commands_that_print_JSON_take_it(string line, string? added)
    {
        var parsed = CommandTree.Create().Parse(line);

        Assert.False(CommandLine.HasMistake(parsed));
        Assert.Equal(added, OutputOption.Expand(parsed).SingleOrDefault());
    }

    [Theory]
    [InlineData("consume t --output yaml")]
    [InlineData("produce t --output json")]
    public void Lines_have_no_YAML_and_input_is_no_output(string line) =>
        Assert.True(CommandLine.HasMistake(CommandTree.Create().Parse(line)));

    [Fact]
    public void Only_documents_become_YAML()
    {
        using var stream = new MemoryStream();
        using var writer = new YamlWriter(stream) { AutoFlush = true };

        writer.WriteLine("Usage:");
        writer.WriteLine("""{"kind": "produce"}""");

        Assert.Equal("Usage:\nkind: produce\n"u8, stream.ToArray());
    }
}
