using System.Text.RegularExpressions;
using Mono.Cecil;

namespace FastLog.Architecture.Tests.Compiled;

/// <summary>A project's assembly, with all that it uses of itself and of the other projects.</summary>
internal sealed class CompiledProject
{
    private readonly ILookup<string, SourceFile> _filesOfType;

    public CompiledProject(string folder, ModuleDefinition module, IReadOnlyCollection<ModuleDefinition> all)
    {
        Folder = folder;
        Module = module;
        Files = [.. Repository.Files(folder, "*.cs").Select(path => new SourceFile(path))];
        _filesOfType = Files.SelectMany(file => file.Types, (file, type) => (file, type))
            .ToLookup(one => one.type, one => one.file);
        Uses = [.. CompiledUses(all).Concat(ConstantUses()).Distinct()];
    }

    public string Folder { get; }

    public string Name => Path.GetFileName(Folder);

    public ModuleDefinition Module { get; }

    public IReadOnlyList<Use> Uses { get; }

    public IReadOnlyList<SourceFile> Files { get; }

    /// <summary>The file of a method's code. All else of a partial type counts to its shortest file name.</summary>
    public SourceFile? FileOf(IMemberDefinition member)
    {
        var files = _filesOfType[NameOf(Use.Outermost(member))];
        var code = member is MethodDefinition method && files.Count() > 1 ? FileNameOf(method) : null;
        return files.FirstOrDefault(file => file.Name == code) ?? files.MinBy(file => file.Name.Length);
    }

    // The code of an async method or an iterator lies in the state machine that its attribute names.
    private static string? FileNameOf(MethodDefinition method) => method.CustomAttributes
        .Where(attribute => attribute.AttributeType.Name.EndsWith("StateMachineAttribute", StringComparison.Ordinal))
        .SelectMany(attribute => ((TypeReference)attribute.ConstructorArguments[0].Value).Resolve().Methods)
        .Prepend(method)
        .SelectMany(code => code.DebugInformation.SequencePoints)
        .Select(point => Path.GetFileName(point.Document.Url))
        .FirstOrDefault();

    // The compiler puts a file's name and hash before a type that is local to it.
    private static string NameOf(TypeDefinition type) => Regex.Replace(type.FullName, @"<\w+>F[0-9A-F]+__|`.*", "");

    private IEnumerable<Use> CompiledUses(IReadOnlyCollection<ModuleDefinition> all)
    {
        var ours = all.Select(module => module.Assembly.Name.Name).Append(Module.Name).ToHashSet();
        return
            from type in Module.GetTypes()
            let user = Use.Outermost(type)
            from part in type.Methods
                .Select(method => (File: FileOf(method), Targets: References.Of(method)))
                .Append((File: FileOf(type), Targets: References.Of(type)))
            from reference in part.Targets
            where ours.Contains((reference as TypeReference ?? reference.DeclaringType).Scope.Name)
            let target = reference.Resolve()
            where target is not null
            select new Use(part.File, user, target);
    }

    // The compiler copies the value of a constant or of an enum's member, and leaves no reference.
    private IEnumerable<Use> ConstantUses()
    {
        var types = Module.Types.ToLookup(NameOf);
        var constants = Module.GetTypes().Where(type => !type.IsNestedPrivate)
            .SelectMany(type => type.Fields.Where(field => field.IsLiteral && !field.IsPrivate))
            .ToLookup(field => $"{field.DeclaringType.Name}.{field.Name}");
        return
            from file in Files
            from named in file.QualifiedNames()
            from constant in constants[named.Name].Take(1)
            from user in types[named.User]
            from target in new IMemberDefinition[] { constant, constant.DeclaringType }
            select new Use(file, user, target);
    }
}
