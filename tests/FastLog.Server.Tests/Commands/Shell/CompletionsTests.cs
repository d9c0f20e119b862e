using FastLog.Server.Commands;
using FastLog.Server.Commands.Shell;

namespace FastLog.Server.Tests.Commands.Shell;

public sealed class CompletionsTests
{
    [Theory]
    [InlineData("", "", "doctor")]
    [InlineData("cluster", "", "health")]
    [InlineData("topic list", "--", "--profile")]
    [InlineData("topic list", "--", "--help")]
    [InlineData("topic list --output", "", "yaml")]
    [InlineData("topic alter t --config", "", "retention.ms=")]
    public void The_tree_offers_commands_options_and_values(string before, string typed, string offered) =>
        Assert.Contains(After(before, typed).Words, found => found.Word == offered);

    [Theory]
    [InlineData("consume", "Topic")]
    [InlineData("consume --follow", "Topic")]
    [InlineData("consume t -g", "Group")]
    [InlineData("topic delete a b", "Topic")]
    [InlineData("config describe --topic", "Topic")]
    [InlineData("group describe", "Group")]
    [InlineData("bench produce --profile", "Profile")]
    [InlineData("topic create", "None")]
    [InlineData("topic undelete", "None")]
    [InlineData("topic purge", "None")]
    [InlineData("produce t", "None")]
    [InlineData("user delete", "None")]
    public void Names_are_looked_up_where_an_existing_one_belongs(string before, string kind) =>
        Assert.Equal(kind, After(before, "").Names.ToString());

    [Fact]
    public void Hidden_commands_are_not_offered() =>
        Assert.DoesNotContain(After("cluster", "").Words, found => found.Word == "demo-node");

    private static Completions After(string before, string typed) => Completions.After(
        Completions.ParseBeginning(CommandTree.Create(), before.Split(' ', StringSplitOptions.RemoveEmptyEntries)),
        typed);
}
