using System.Xml.Linq;

namespace FastLog.Architecture.Tests;

public sealed class VersionTests
{
    [Theory]
    [InlineData("tools/packaging/chart/Chart.yaml", "\nversion: ", "\n")]
    [InlineData("tools/packaging/chart/Chart.yaml", "\nappVersion: ", "\n")]
    [InlineData("CHANGELOG.md", "\n## ", "\n")]
    [InlineData("docs/upgrade.md", "\n| ", " |")]
    public void The_version_of_the_build_is_named(string file, string before, string after)
    {
        var version = XDocument.Load(Path.Combine(Repository.Root, "Directory.Build.props"))
            .Descendants("Version").Single().Value;

        Assert.Contains(
            before + version + after, File.ReadAllText(Path.Combine(Repository.Root, file)), StringComparison.Ordinal);
    }
}
