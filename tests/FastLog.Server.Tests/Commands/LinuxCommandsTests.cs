using FastLog.Server.Commands;

namespace FastLog.Server.Tests.Commands;

public sealed class LinuxCommandsTests
{
    [Fact]
    public void Each_path_is_a_command() =>
        Assert.Empty(LinuxCommands.Paths.Except(CommandTree.Walk(CommandTree.Create()).Select(CommandTree.PathOf)));

    [Theory]
    [InlineData("server", true)]
    [InlineData("log dump here", true)]
    [InlineData("server --help", false)]
    [InlineData("topic list", false)]
    public void Other_systems_refuse_only_what_needs_Linux(string line, bool isRefused) =>
        Assert.Equal(isRefused, LinuxCommands.RefusalOf(CommandTree.Create().Parse(line)) is not null);
}
