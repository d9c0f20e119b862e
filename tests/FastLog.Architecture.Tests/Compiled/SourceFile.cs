using System.Text.RegularExpressions;

namespace FastLog.Architecture.Tests.Compiled;

/// <summary>What an assembly does not record: where a type is declared, and which constants a file uses.</summary>
internal sealed partial class SourceFile(string path)
{
    private readonly string _code = NotCode().Replace(File.ReadAllText(path), "");

    public string Path { get; } = path;

    public string Name { get; } = System.IO.Path.GetFileName(path);

    /// <summary>The full names of the outermost types, without their type parameters.</summary>
    public IEnumerable<string> Types => Declaration().Matches(_code).Select(NameOf);

    /// <summary>
    /// Each <c>Type.Member</c> in the code, with the outermost type that contains it. Any name may be a member of a
    /// type that the file imports with <c>using static</c> or an alias.
    /// </summary>
    public IEnumerable<(string User, string Name)> QualifiedNames()
    {
        var declarations = Declaration().Matches(_code).Select(match => (match.Index, Name: NameOf(match))).ToList();
        var written = QualifiedName().Matches(_code).Select(match => (match.Index, Name: $"{match}{match.Groups[1]}"));
        var imported =
            from import in ImportedType().Matches(_code)
            from match in SimpleName().Matches(_code)
            select (match.Index, Name: $"{import.Groups[1]}.{match}");
        return
            from match in written.Concat(imported)
            let user = declarations.FindLast(declaration => declaration.Index < match.Index).Name
            select (user ?? "Program", match.Name);
    }

    private string NameOf(Match declaration) => $"{Namespace().Match(_code).Groups[1]}.{declaration.Groups[1]}";

    [GeneratedRegex(@"^ *//.*|^using [\w.]+;", RegexOptions.Multiline)]
    private static partial Regex NotCode();

    [GeneratedRegex(@"^namespace ([\w.]+)", RegexOptions.Multiline)]
    private static partial Regex Namespace();

    [GeneratedRegex(
        @"^(?:public|internal|file)[a-z ]* (?:class|struct|record|enum|interface|delegate .*?(?= \w+[<(])) (\w+)",
        RegexOptions.Multiline)]
    private static partial Regex Declaration();

    [GeneratedRegex(@"\b[A-Z]\w*\.(?=([A-Z]\w*))")]
    private static partial Regex QualifiedName();

    [GeneratedRegex(@"^using (?:static|\w+ =) [\w.]*\.(\w+);", RegexOptions.Multiline)]
    private static partial Regex ImportedType();

    [GeneratedRegex(@"\b[A-Z]\w*")]
    private static partial Regex SimpleName();
}
