using System.Text.RegularExpressions;

namespace FastLog.Architecture.Tests;

/// <summary>The manual's listings are the files of docs/examples. Other projects' tests run them.</summary>
public sealed class ExampleTests
{
    private static readonly Dictionary<string, string> PageOfExample = new()
    {
        ["EmbeddedTests"] = "docs/embedded.md",
        ["ExactlyOnce"] = "docs/exactly-once.md",
        ["Queue"] = "docs/queues.md",
        ["Worker"] = "docs/client.md",
    };

    [Fact]
    public void The_readme_links_to_every_example()
    {
        var examples = Repository.Files("docs/examples", "*.csproj").Select(Path.GetFileNameWithoutExtension).ToList();

        Assert.Equal(PageOfExample.Keys, examples);
        Assert.All(examples, name => Assert.Contains($"](docs/examples/{name})", Read("README.md")));
    }

    [Fact]
    public void Every_file_of_an_example_is_a_listing_of_its_page() => Assert.All(PageOfExample, example =>
    {
        var listings = Regex.Matches(Read(example.Value), @"(?ms)^```\w+\n(.*?)^```")
            .Select(match => match.Groups[1].Value).ToList();
        var files = Repository.Files($"docs/examples/{example.Key}", "*.cs", "*.json");

        Assert.NotEmpty(files);
        Assert.All(files, file => Assert.True(
            listings.Contains(Read(file)), $"{example.Value} does not show {Repository.Relative(file)} as it is."));
    });

    [Fact]
    public void The_workers_page_names_the_versions_that_the_example_builds_with()
    {
        var packages = Regex.Matches(Read("docs/examples/Worker/Worker.csproj"), "PackageReference Include=\"(.+?)\"")
            .Select(match => match.Groups[1].Value).ToList();

        Assert.NotEmpty(packages);
        Assert.All(packages, package =>
        {
            var version = Regex.Match(Read("Directory.Packages.props"), $@"""{package}"" Version=""\[(.+)\]").Groups[1];
            Assert.Contains($"dotnet add package {package} --version {version}\n", Read(PageOfExample["Worker"]));
        });
    }

    private static string Read(string file) => File.ReadAllText(Path.Combine(Repository.Root, file));
}
