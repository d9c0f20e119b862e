using System.Xml.Linq;
using Mono.Cecil;

namespace FastLog.Architecture.Tests.Compiled;

/// <summary>The projects of src, as they were last built in the configuration of these tests.</summary>
internal sealed class Product : DefaultAssemblyResolver
{
    public static IReadOnlyList<CompiledProject> Projects { get; } = new Product().ReadProjects();

    public static CompiledProject Project(string name) => Projects.Single(project => project.Name == name);

    private List<CompiledProject> ReadProjects()
    {
        var modules = Repository.Files("src", "*.csproj").ToDictionary(file => Path.GetDirectoryName(file)!, Read);
        return [.. modules.Select(pair => new CompiledProject(pair.Key, pair.Value, modules.Values))];
    }

    private ModuleDefinition Read(string projectFile)
    {
        var name = Path.GetFileNameWithoutExtension(projectFile);
        var assembly = XDocument.Load(projectFile).Descendants("AssemblyName").SingleOrDefault()?.Value ?? name;
        var configuration = new DirectoryInfo(AppContext.BaseDirectory).Name;
        var module = ModuleDefinition.ReadModule(
            Path.Combine(Repository.Root, "artifacts", "bin", name, configuration, $"{assembly}.dll"),
            new ReaderParameters { AssemblyResolver = this, ReadSymbols = true, InMemory = true });
        RegisterAssembly(module.Assembly);
        return module;
    }
}
