using System.Text.RegularExpressions;

namespace FastLog.Architecture.Tests;

public sealed class ToolsTests
{
    private static readonly DirectoryInfo Tools = new(Path.Combine(Repository.Root, "tools"));

    [Fact]
    public void The_readme_lists_every_script_and_folder()
    {
        var readme = File.ReadAllText(Path.Combine(Tools.FullName, "README.md"));

        Assert.All(
            Tools.GetFileSystemInfos().Select(entry => entry.Name).Except(["README.md"]),
            name => Assert.Contains($"]({name})", readme, StringComparison.Ordinal));
    }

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
