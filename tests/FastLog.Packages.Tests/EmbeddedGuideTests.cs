using System.IO.Compression;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace FastLog.Packages.Tests;

[Collection(nameof(PackageFeed))]
public sealed class EmbeddedGuideTests(PackageFeed feed)
{
    private const string RegistryPackage = "FastLog.Embedded.Registry";

    // The two packages share most assemblies.
    private const string WithOwnClient = """
        using FastLog.Client;
        using FastLog.Embedded;

        public class BothPackagesTests
        {
            [Fact]
            public async Task The_client_talks_to_the_broker()
            {
                await using var broker = await EmbeddedBroker.StartAsync(new() { Topics = { new("t") } });
                await using var admin = new AdminClient(new() { BootstrapServers = broker.BootstrapServers });
                Assert.Equal("t", Assert.Single(await admin.ListTopicsAsync()).Name);
            }
        }
        """;

    [Fact]
    public async Task The_tests_of_the_guide_pass_in_a_new_project_and_leave_nothing_behind()
    {
        var guide = new GuidePage("docs/embedded.md");
        var project = feed.NewProject("Shop.Tests");
        project.AddPackages(["Microsoft.NET.Test.Sdk", "xunit", "xunit.runner.visualstudio", "FastLog.Client"]);
        project.AddPackages([.. guide.Packages.Except([RegistryPackage])]);
        string[] files = ["global using Xunit;", WithOwnClient, .. guide.AllCode.Except([guide.Code(RegistryPackage)])];
        foreach (var (number, code) in files.Index())
        {
            project.Write($"File{number}.cs", code);
        }

        await project.BuildAsync();
        var temporary = project.Environment["TMPDIR"] = Directory.CreateDirectory($"{project.Folder}/tmp").FullName;
        var output = await project.DotnetAsync("test", project.AssemblyPath);

        Assert.Matches($@"Passed: +{Regex.Count(string.Concat(files), @"\[Fact\]")},", output);
        Assert.Empty(Directory.GetDirectories(temporary, "fastlog*"));
        var runtime = await File.ReadAllTextAsync(Path.ChangeExtension(project.AssemblyPath, ".runtimeconfig.json"));
        Assert.DoesNotContain("AspNetCore", runtime, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles($"{project.Folder}/out", "AWSSDK*"));
    }

    [Fact]
    public async Task The_registry_of_the_guide_answers_in_a_new_project()
    {
        var project = feed.NewProject("Schemas");
        project.Set("OutputType", "Exe");
        project.AddPackages(RegistryPackage);
        project.Write("Program.cs", new GuidePage("docs/embedded.md").Code(RegistryPackage) + """
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
            Console.Write(await http.GetStringAsync($"{url}/subjects"));
            """);
        await project.BuildAsync();

        Assert.Equal("[]", await project.DotnetAsync(project.AssemblyPath));
    }

    [Fact]
    public void A_package_has_its_own_assembly_asks_for_its_rooms_exactly_and_allows_newer_foreign_ones()
    {
        var packages = Directory.GetFiles(feed.Folder, "*.nupkg");
        Assert.Contains($"{feed.Folder}/FastLog.Embedded.{feed.Version}.nupkg", packages);
        foreach (var path in packages)
        {
            var name = Path.GetFileName(path)[..^$".{feed.Version}.nupkg".Length];
            using var package = ZipFile.OpenRead(path);
            var assemblies = package.Entries.Where(entry => entry.FullName.StartsWith("lib/", StringComparison.Ordinal))
                .Select(entry => entry.Name).Where(file => file is [.., 'd', 'l', 'l']);
            Assert.Equal([$"{name}.dll"], assemblies.Distinct());
            Assert.NotNull(package.GetEntry("PACKAGE.md"));
            Assert.True(File.Exists(Path.ChangeExtension(path, ".snupkg")));

            using var manifest = package.GetEntry($"{name}.nuspec")!.Open();
            Assert.All(XDocument.Load(manifest).Descendants().Where(one => one.Name.LocalName == "dependency"), one =>
                Assert.Matches(
                    one.Attribute("id")!.Value.StartsWith("FastLog.", StringComparison.Ordinal)
                        ? Regex.Escape($"[{feed.Version}]")
                        : @"^\d",
                    one.Attribute("version")!.Value));
        }
    }
}
