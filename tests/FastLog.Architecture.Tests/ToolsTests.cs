using System.Text.RegularExpressions;

namespace FastLog.Architecture.Tests;

public sealed class ToolsTests
{
    // Earlier releases documented these paths.
    private static readonly string[] ReleasedNames =
    [
        "arm64-check.sh", "aspire-check.sh", "big-log.sh", "build-confluent.sh", "chaos.sh", "client-bench.sh",
        "client-check.sh", "deploy-check.sh", "failover.sh", "growth.sh", "memory-limit.sh", "package-check.sh",
        "soak.sh", "unpack-kafka-go.sh", "upgrade-check.py",
    ];

    private static readonly DirectoryInfo Tools = new(Path.Combine(Repository.Root, "tools"));

    [Fact]
    public void The_readme_lists_every_script_and_folder()
    {
        var readme = File.ReadAllText(Path.Combine(Tools.FullName, "README.md"));

        Assert.All(
            Tools.GetFileSystemInfos().Select(entry => entry.Name).Except([.. ReleasedNames, "README.md"]),
            name => Assert.Contains($"]({name})", readme, StringComparison.Ordinal));
    }

    [Fact]
    public void Released_paths_lead_to_scripts_that_do_not_take_the_link_for_their_folder() =>
        Assert.All(ReleasedNames, name =>
        {
            var script = File.ReadAllText(Path.Combine(Tools.FullName, name));

            Assert.StartsWith("#!", script, StringComparison.Ordinal);
            Assert.DoesNotContain("dirname \"$0\"", script, StringComparison.Ordinal);
        });

    [Fact]
    public void Every_script_that_a_document_or_a_script_names_exists()
    {
        string[] folders = [".github", "bench", "docs", "src", "tests", "tools"];
        var mentions = folders.SelectMany(folder => Repository.Files(folder, "*.md", "*.sh", "*.py", "*.yml"))
            .Concat(Directory.GetFiles(Repository.Root, "*.md"))
            .SelectMany(file => Regex.Matches(File.ReadAllText(file), @"\b(tools|bench)/[\w/-]+\.(sh|py|mjs)\b")
                .Select(match => (File: Repository.Relative(file), Script: match.Value)))
            .ToList();

        Assert.NotEmpty(mentions);
        Assert.DoesNotContain(mentions, mention => !File.Exists(Path.Combine(Repository.Root, mention.Script)));
    }
}
