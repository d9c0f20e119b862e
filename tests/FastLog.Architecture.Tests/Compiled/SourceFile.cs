using System.Text.RegularExpressions;

namespace FastLog.Architecture.Tests.Compiled;

/// <summary>What an assembly does not record: where a type is declared, and which constants a file uses.</summary>
internal sealed partial class SourceFile(string path)
{
    private readonly string _code = NotCode().Replace(File.ReadAllText(path), "");

    public string Path => path;

    /// <summary>The full names of the outermost types, without their type parameters.</summary>
    public IEnumerable<string> Types => Declaration().Matches(_code).Select(NameOf);

    /// <summary>Each <c>Type.Member</c> in the code, with the outermost type that contains it.</summary>
    public IEnumerable<(string User, string Name)> QualifiedNames()
    {
        var declarations = Declaration().Matches(_code).Select(match => (match.Index, Name: NameOf(match))).ToList();
        return
            from match in QualifiedName().Matches(_code)
            let user = declarations.FindLast(declaration => declaration.Index < match.Index).Name
            select (user ?? "Program", match.Value + match.Groups[1].Value);
    }

    private string NameOf(Match declaration) => $"{Namespace().Match(_code).Groups[1]}.{declaration.Groups[1]}";

    [GeneratedRegex(@"^ *//.*|^using [\w.]+;", RegexOptions.Multiline)]
    private static partial Regex NotCode();

    [GeneratedRegex(@"^namespace ([\w.]+)", RegexOptions.Multiline)]
    private static partial Regex Namespace();

    [GeneratedRegex(
        @"^(?:public|internal)[a-z ]* (?:class|struct|record|enum|interface|delegate .*?(?= \w+[<(])) (\w+)",
        RegexOptions.Multiline)]
    private static partial Regex Declaration();

    [GeneratedRegex(@"\b[A-Z]\w*\.(?=([A-Z]\w*))")]
    private static partial Regex QualifiedName();
}
