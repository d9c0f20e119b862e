using System.CommandLine;
using System.Text.RegularExpressions;
using FastLog.Server.Commands;
using FastLog.Server.Commands.Shell;

namespace FastLog.Server.Tests.Commands.Shell;

public sealed class HelpTests
{
    [Fact]
    public void Every_command_is_in_one_group() => Assert.Equal(
        CommandTree.Create().Subcommands.Where(command => !command.Hidden).Select(command => command.Name).Order(),
        Find(Print("--help"), "^  ([a-z][a-z-]+)  ").Order());

    [Fact]
    public void The_first_section_has_three_examples_that_are_valid()
    {
        var section = Print("--help").Split("\n\n")[1];
        var examples = Find(section, "fastlog (.+?) +#");

        Assert.StartsWith("Examples:", section, StringComparison.Ordinal);
        Assert.Equal(3, examples.Length);
        Assert.All(examples, line => Assert.False(CommandLine.HasMistake(CommandTree.Create().Parse(line))));
    }

    [Fact]
    public void The_line_of_cluster_leads_to_health_and_demo() =>
        Assert.Matches(@"\n  cluster [^.]*health[^.]*demo", Print("--help"));

    [Fact]
    public void A_narrow_terminal_gets_the_same_words_in_shorter_lines()
    {
        using var narrow = new StringWriter();
        using var wide = new StringWriter();
        Overview.Write(CommandTree.Create(), narrow, 80);
        Overview.Write(CommandTree.Create(), wide, int.MaxValue);

        Assert.All(narrow.ToString().Split('\n'), line => Assert.InRange(line.Length, 0, 80));
        Assert.Equal(Find(wide.ToString(), @"(\S+)"), Find(narrow.ToString(), @"(\S+)"));
    }

    [Fact]
    public void A_new_topic_has_only_the_brokers_defaults()
    {
        var help = Print("topic create --help");

        Assert.Contains("num.partitions", help, StringComparison.Ordinal);
        Assert.DoesNotContain("-1", help, StringComparison.Ordinal);
    }

    private static string Print(string line)
    {
        using var text = new StringWriter();
        Assert.Equal(0, CommandTree.Create().Parse(line).Invoke(new InvocationConfiguration { Output = text }));
        return text.ToString();
    }

    private static string[] Find(string text, string pattern) =>
        [.. Regex.Matches(text, pattern, RegexOptions.Multiline).Select(match => match.Groups[1].Value)];
}
