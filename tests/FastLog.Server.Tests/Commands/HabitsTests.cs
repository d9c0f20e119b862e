using System.CommandLine;
using FastLog.Client;
using FastLog.Server.Commands;

namespace FastLog.Server.Tests.Commands;

public sealed class HabitsTests
{
    [Theory]
    [InlineData("topic create t -p 3 -r 1 -c a=b", false)]
    [InlineData("topic add-partitions t -p 3", false)]
    [InlineData("topic ls", false)]
    [InlineData("group ls --json", false)]
    [InlineData("consume t -n 5 --from -1h --until -10m", false)]
    [InlineData("consume -r a.* b.* -o -5", false)]
    [InlineData("consume t --until 5 --follow", true)]
    [InlineData("consume t --until 5 -g g", true)]
    [InlineData("consume t -o -5 -g g", true)]
    public void Short_forms_are_understood(string line, bool isMistake)
    {
        var parsed = CommandTree.Create().Parse(line);

        Assert.Equal(isMistake, CommandLine.HasMistake(parsed));
        Assert.True(isMistake || parsed.Action == parsed.CommandResult.Command.Action, "-1h is not -h");
    }

    [Theory]
    [InlineData("version", "--version")]
    [InlineData("help", "--help")]
    [InlineData("help topic ls", "topic list --help")]
    public void A_command_prints_what_its_option_prints(string command, string option) =>
        Assert.Equal(Print(option), Print(command));

    [Theory]
    [InlineData("-1h", 3_600_000)]
    [InlineData("-1.5s", 1_500)]
    [InlineData("-1d2m3ms", 86_520_003)]
    [InlineData("-99999w", 1_000_000_000)]
    public void A_time_ago_counts_back_from_now(string text, long agoMs) => Assert.Equal(
        StartPosition.AtTimestamp(1_000_000_000 - agoMs), ConsumeStart.Parse(text, clock: new StoppedClock()));

    private static string Print(string line)
    {
        using var text = new StringWriter();
        Assert.Equal(0, CommandTree.Create().Parse(line).Invoke(new InvocationConfiguration { Output = text }));
        return text.ToString();
    }

    private sealed class StoppedClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(1_000_000_000);
    }
}
