using System.CommandLine;
using FastLog.Server.Commands.Mirrors;
using FastLog.Server.Commands.Users;

namespace FastLog.Server.Tests.Commands;

/// <summary>Options that decide what is deleted are refused unless they have one meaning.</summary>
public sealed class AmbiguousOptionTests
{
    [Fact]
    public void A_mirror_takes_one_value_for_a_config()
    {
        var options = new MirrorOptions(needsSource: false);
        var parsed = new RootCommand { MirrorCommand.Named("update", "", options.All) }
            .Parse("update m --config retention.ms=1000 --config retention.ms=-1");

        var refusal = Assert.Throws<FormatException>(() => options.Read(parsed, null));

        Assert.Contains("retention.ms is given with different values", refusal.Message);
    }

    [Theory]
    [InlineData("--period-ms -60000", 1)]
    [InlineData("--period-ms 60000", 0)]
    [InlineData("", 0)]
    public void A_token_does_not_end_at_once_for_a_negative_period(string option, int errorsCount) => Assert.Equal(
        errorsCount, new RootCommand { TokenCommand.Create() }.Parse($"token expire id {option}").Errors.Count);
}
