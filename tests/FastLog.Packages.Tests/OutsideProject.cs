using System.Diagnostics;
using System.Xml.Linq;

namespace FastLog.Packages.Tests;

/// <summary>A user's project: it lies outside the checkout, and knows FastLog only by its packages.</summary>
public sealed class OutsideProject
{
    private static readonly TimeSpan RunTimeMax = TimeSpan.FromMinutes(10);

    private readonly XElement _properties = new("PropertyGroup");
    private readonly XElement _items = new("ItemGroup");
    private readonly string _sdk;
    private readonly Func<string, string> _versionOf;

    internal OutsideProject(string folder, string sdk, Func<string, string> versionOf)
    {
        Folder = Directory.CreateDirectory(folder).FullName;
        (_sdk, _versionOf) = (sdk, versionOf);
        Set("TargetFramework", "net11.0");
        Set("Nullable", "enable");
        Set("ImplicitUsings", "enable");
        Set("TreatWarningsAsErrors", "true");
        Set("NuGetAudit", "false");
        Set("OutDir", "out/");
        Set("RestorePackagesPath", Path.Combine(Folder, "..", "unpacked"));
    }

    public string Folder { get; }

    /// <summary>What <see cref="BuildAsync"/> makes.</summary>
    public string AssemblyPath => Path.Combine(Folder, "out", $"{Path.GetFileName(Folder)}.dll");

    /// <summary>Variables for what is run in it.</summary>
    public Dictionary<string, string> Environment { get; } = new()
    {
        ["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1",
        // The garbage of MSBuild and the compiler dies young, so rarer collections do less work.
        ["DOTNET_GCgen0size"] = "0x10000000",
        ["DOTNET_NOLOGO"] = "1",
        ["DOTNET_TieredPGO"] = "0",
        ["MSBUILDDISABLENODEREUSE"] = "1",
    };

    /// <summary>Sets a property of MSBuild.</summary>
    public void Set(string name, string value) => _properties.SetElementValue(name, value);

    /// <summary>FastLog's come from the feed; others have the version that the checkout uses.</summary>
    public void AddPackages(params string[] packages) => _items.Add(packages.Select(package => new XElement(
        "PackageReference", new XAttribute("Include", package), new XAttribute("Version", _versionOf(package)))));

    public void Write(string name, string text) => File.WriteAllText(Path.Combine(Folder, name), text);

    /// <summary>Restores and builds; a warning is a failure.</summary>
    public Task BuildAsync()
    {
        new XElement("Project", new XAttribute("Sdk", _sdk), _properties, _items)
            .Save(Path.Combine(Folder, $"{Path.GetFileName(Folder)}.csproj"));
        return DotnetAsync("build", "-m:1", "-warnaserror");
    }

    /// <summary>Runs <c>dotnet</c> to its end, which must be exit code 0.</summary>
    /// <returns>Its output, and then its errors.</returns>
    public async Task<string> DotnetAsync(params string[] arguments)
    {
        using var process = Start(arguments);
        var texts = Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        using var limit = new CancellationTokenSource(RunTimeMax);
        await using (limit.Token.Register(() => process.Kill(entireProcessTree: true)))
        {
            var output = string.Concat(await texts);
            await process.WaitForExitAsync();
            Assert.True(
                process.ExitCode == 0, $"dotnet {string.Join(' ', arguments)}: exit code {process.ExitCode}\n{output}");
            return output;
        }
    }

    /// <summary>Starts <c>dotnet</c> in the project's folder, with its output and errors redirected.</summary>
    public Process Start(params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", arguments)
        {
            WorkingDirectory = Folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in Environment)
        {
            start.Environment[name] = value;
        }

        return Process.Start(start)!;
    }
}
