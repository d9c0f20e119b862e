using System.CommandLine;
using FastLog.Server.Commands;
using FastLog.Server.Commands.Shell;

namespace FastLog.Server.Tests.Commands.Shell;

public sealed class ManPagesTests
{
    [Fact]
    public void Every_option_is_on_its_commands_page() => Assert.All(CommandTree.Walk(CommandTree.Create()), command =>
    {
        var page = string.Join('\n', ManPages.PageOf(command)).Replace("\\-", "-", StringComparison.Ordinal);
        Assert.All(
            command.Options.Where(option => !option.Hidden),
            option => Assert.Contains(option.Name, page, StringComparison.Ordinal));
    });

    [Fact]
    public void Text_is_not_taken_for_roff() =>
        Assert.Contains(@"\&.log ends with \en", ManPages.PageOf(new Command("x", @".log ends with \n")));

    [Theory]
    [InlineData("topic create --help", "2    The command line is invalid.")]
    [InlineData("doctor --help", "3    No check failed, but there are warnings.")]
    public void Help_ends_with_the_exit_codes(string line, string last)
    {
        var text = new StringWriter();
        Assert.Equal(0, CommandTree.Create().Parse(line).Invoke(new InvocationConfiguration { Output = text }));
        Assert.EndsWith(last + "\n", text.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_list_of_choices_may_break_after_each_of_them() => Assert.Contains(
        @"\fB\-\-set A|\:B\fR",
        ManPages.PageOf(new Command("x") { new Option<string>("--set") { HelpName = "A|B" } }));
}
