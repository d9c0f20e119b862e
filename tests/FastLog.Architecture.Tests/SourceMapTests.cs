using System.Text.RegularExpressions;

namespace FastLog.Architecture.Tests;

public sealed class SourceMapTests
{
    [Fact]
    public void Every_folder_that_the_map_names_exists()
    {
        var source = Path.Combine(Repository.Root, "src");
        var folders = Regex.Matches(File.ReadAllText(Path.Combine(source, "README.md")), @"`([A-Z]\w+(/\w+)+)`")
            .Select(match => $"FastLog.{match.Groups[1]}").ToList();

        Assert.NotEmpty(folders);
        Findings.AssertNone(folders.Where(folder => !Directory.Exists(Path.Combine(source, folder))));
    }
}
