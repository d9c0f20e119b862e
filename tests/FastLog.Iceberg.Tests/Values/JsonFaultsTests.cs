using System.Text;
using FastLog.Iceberg.Inference;
using FastLog.Schemas;

namespace FastLog.Iceberg.Tests.Values;

public sealed class JsonFaultsTests
{
    [Theory]
    [InlineData("", "it is empty")]
    [InlineData(" \n", "it is empty")]
    [InlineData("{'a': NaN}", "it has NaN or Infinity")]
    [InlineData("[1, -Infinity]", "it has NaN or Infinity")]
    [InlineData("{'a':nan}", "it has NaN or Infinity")]
    [InlineData("{'a':1}\n{'a':2}", "it has several documents; see line 2, byte 1")]
    [InlineData("{},{}", "it has several documents")]
    [InlineData("1 2", "it has several documents")]
    [InlineData("{'a':'NaN", "it ends too early")]
    [InlineData("{} x", "see line 1, byte 4")]
    [InlineData("Info: started", "see line 1, byte 1")]
    [InlineData("\0\0\0\0\u00C8{}", "it begins with the schema id 200")]
    [InlineData("'\u00FF'", "it is not text in UTF-8")]
    public void A_rejection_names_its_cause(string bytes, string cause) =>
        Assert.StartsWith($"the value is not JSON: {cause}", ReasonOf(bytes));

    [Fact]
    public void Only_a_value_that_is_too_deep_is_called_so() => Assert.Equal(
        $"the value is nested more than {SchemaLimits.NestingMax} levels deep",
        ReasonOf(new string('[', SchemaLimits.NestingMax + 1) + new string(']', SchemaLimits.NestingMax + 1)));

    private static string ReasonOf(string bytes) => Assert.Throws<InvalidDataException>(
        () => new JsonTokens().Read(Encoding.Latin1.GetBytes(bytes.Replace('\'', '"')))).Message;
}
