using System.Reflection;
using System.Text.Json;
using System.Xml.Linq;

namespace FastLog.Packages.Tests;

/// <summary>
/// FastLog's packages, made once from what is built, in a folder outside the checkout. Their version is new in each run
/// and they are unpacked into that folder too, so no cache has an older one, and none keeps these.
/// </summary>
[CollectionDefinition(nameof(PackageFeed))]
public sealed class PackageFeed : IAsyncLifetime, ICollectionFixture<PackageFeed>
{
    private static readonly Assembly Own = typeof(PackageFeed).Assembly;

    private readonly ScratchDirectory _scratch = new();

    /// <summary>The folder that has the solution.</summary>
    public static string Checkout { get; } = FindCheckout(AppContext.BaseDirectory);

    /// <summary>The version of all packages.</summary>
    public string Version { get; } = $"0.0.0-test.{DateTimeOffset.UtcNow.ToUnixTimeSeconds()}";

    /// <summary>Where the packages lie.</summary>
    public string Folder => Path.Combine(_scratch.Path, "feed");

    /// <summary>An empty project that can use the packages.</summary>
    public OutsideProject NewProject(string name, string sdk = "Microsoft.NET.Sdk") =>
        new(Path.Combine(_scratch.Path, name), sdk, VersionOf);

    public async ValueTask InitializeAsync()
    {
        var filter = Path.Combine(_scratch.Path, "packed.slnf");
        var solution = new { path = Path.Combine(Checkout, "FastLog.sln"), projects = FindProjects() };
        await File.WriteAllTextAsync(filter, JsonSerializer.Serialize(new { solution }));
        await File.WriteAllTextAsync(Path.Combine(_scratch.Path, "nuget.config"), NuGetConfig());
        await NewProject("packing").DotnetAsync(
            "pack",
            filter,
            "--no-build",
            "-m:1",
            $"--configuration={Own.GetCustomAttribute<AssemblyConfigurationAttribute>()!.Configuration}",
            $"-p:PackageOutputPath={Folder}",
            $"-p:PackageVersion={Version}",
            $"-p:NuspecOutputPath={_scratch.Path}/packing/");
    }

    public ValueTask DisposeAsync()
    {
        _scratch.Dispose();
        return ValueTask.CompletedTask;
    }

    private static string FindCheckout(string folder) =>
        File.Exists(Path.Combine(folder, "FastLog.sln")) ? folder : FindCheckout(Path.GetDirectoryName(folder)!);

    // Those that this project stands on are built, and lie beside it.
    private static string[] FindProjects() =>
    [
        .. Directory.GetFiles(AppContext.BaseDirectory, "FastLog.*.dll")
            .Select(Path.GetFileNameWithoutExtension)
            .Select(name => $"src/{name}/{name}.csproj")
            .Where(project => File.Exists(Path.Combine(Checkout, project))),
    ];

    private string VersionOf(string package) => package.StartsWith("FastLog.", StringComparison.Ordinal)
        ? Version
        : XDocument.Load(Path.Combine(Checkout, "Directory.Packages.props")).Descendants("PackageVersion")
            .Single(pinned => pinned.Attribute("Include")!.Value == package).Attribute("Version")!.Value.Trim('[', ']');

    private string NuGetConfig()
    {
        var root = Own.GetCustomAttributes<AssemblyMetadataAttribute>().Single(one => one.Key == "NuGetPackageRoot");
        return $"""
            <configuration>
              <packageSources><add key="fastlog" value="{Folder}" /></packageSources>
              <fallbackPackageFolders><add key="machine" value="{root.Value}" /></fallbackPackageFolders>
              <packageSourceMapping>
                <packageSource key="fastlog"><package pattern="FastLog.*" /></packageSource>
                <packageSource key="nuget.org"><package pattern="*" /></packageSource>
              </packageSourceMapping>
            </configuration>
            """;
    }
}
