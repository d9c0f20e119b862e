#!/usr/bin/env dotnet
#:package Microsoft.CodeAnalysis.CSharp
#:property PublishAot=false
#:property GenerateDocumentationFile=false

// Holds C# files to one dialect: braces always, `var` wherever the compiler infers the same type, namespaces that
// follow folders, 120 columns, members in one order, a blank line after a closing brace.
//
//   dotnet run tools/dialect.cs             names what breaks a rule; exit code 1 when something does
//   dotnet run tools/dialect.cs -- --mend   mends what it can, then names the rest
//
// tools/old-dialect.txt names the files that are older than the rules, and the folders whose files share the namespace
// of a folder above. It only gets shorter: --mend takes out what has come to keep the rules. Types are read from what
// the last build left in artifacts; where there is none, `var` goes unchecked.

using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

const string OldList = "tools/old-dialect.txt";

var mends = args is ["--mend"];
if ((args.Length > 0 && !mends) || !File.Exists(OldList))
{
    Console.Error.WriteLine("usage, from the top of the repository: dotnet run tools/dialect.cs [-- --mend]");
    return 2;
}

var old = File.ReadAllLines(OldList).ToHashSet(StringComparer.Ordinal);
var projects = Project.All(old).ToList();
var held = projects
    .SelectMany(project => project.Paths.Where(path => !old.Contains(path)).Select(path => (project, path)))
    .ToList();
var findings = held.SelectMany(file => (mends ? file.project.Mend(file.path) : file.project.Check(file.path))
    .Select(finding => $"{file.path}:{finding.Line + 1}: {finding.Text}")).ToList();
if (mends)
{
    var stillOld = projects.SelectMany(project => project.StillOld()).ToHashSet(StringComparer.Ordinal);
    File.WriteAllLines(OldList, old.Where(stillOld.Contains).Order(StringComparer.Ordinal));
}
else
{
    findings.AddRange(old.Where(path => !Path.Exists(path)).Select(path => $"{OldList}: {path} is gone; take it out"));
}

findings.ForEach(Console.WriteLine);
Console.WriteLine($"{held.Count} files held to the dialect, {findings.Count} findings");
return findings.Count == 0 ? 0 : 1;

/// <summary>What breaks a rule, and the edit that mends it where there is one.</summary>
internal sealed record Finding(int Line, string Text, TextChange? Edit = null);

/// <summary>One project's files, and their types as far as a build has left them.</summary>
internal sealed class Project
{
    private static readonly string[] Folders = ["src", "tests", "bench", "docs"];
    private static readonly Dictionary<string, string> Assemblies = FindAssemblies();

    private readonly string _name;
    private readonly string _folder;
    private readonly string _assemblyName;
    private readonly string _rootNamespace;
    private readonly IReadOnlySet<string> _old;
    private readonly Dictionary<string, SyntaxTree> _trees = new(StringComparer.Ordinal);
    private CSharpCompilation? _compilation;

    private Project(string projectFile, IReadOnlySet<string> old)
    {
        var text = File.ReadAllText(projectFile);
        _name = Path.GetFileNameWithoutExtension(projectFile);
        _folder = Path.GetDirectoryName(projectFile)!;
        _assemblyName = Property(text, "AssemblyName") ?? _name;
        _rootNamespace = Property(text, "RootNamespace") ?? _name;
        _old = old;
        Paths =
        [
            .. Directory.EnumerateFiles(_folder, "*.cs", SearchOption.AllDirectories)
                .Where(path => !Regex.IsMatch(path, "/(bin|obj|node_modules)/"))
                .Order(StringComparer.Ordinal),
        ];
    }

    public IReadOnlyList<string> Paths { get; }

    public static IEnumerable<Project> All(IReadOnlySet<string> old) =>
        Folders
            .SelectMany(folder => Directory.EnumerateFiles(folder, "*.csproj", SearchOption.AllDirectories))
            .Order(StringComparer.Ordinal)
            .Select(projectFile => new Project(projectFile, old));

    /// <summary>What breaks a rule in a file; what is quick to see comes first.</summary>
    public IEnumerable<Finding> Check(string path)
    {
        var tree = Tree(path);
        var root = tree.GetCompilationUnitRoot();
        return Rules.Columns(tree)
            .Concat(Namespace(path, _old.Contains($"{Path.GetDirectoryName(path)}/")))
            .Concat(Rules.Braces(root))
            .Concat(Rules.BlankLines(root))
            .Concat(Rules.Order(root))
            .Concat(Inference.Check(root, () => Compilation().GetSemanticModel(tree)));
    }

    /// <summary>Mends a file, round after round, since one edit may lie within another; says what is left.</summary>
    public IReadOnlyList<Finding> Mend(string path)
    {
        while (true)
        {
            var findings = Check(path).ToList();
            var edits = new List<TextChange>();
            foreach (var edit in findings.Select(finding => finding.Edit).OfType<TextChange>()
                .OrderBy(edit => edit.Span))
            {
                if (edits.Count == 0 || edit.Span.Start > edits[^1].Span.End)
                {
                    edits.Add(edit);
                }
            }

            if (edits.Count == 0)
            {
                return findings;
            }

            var before = _trees[path];
            var text = before.GetText().WithChanges(edits).ToString();
            File.WriteAllText(path, text);
            _trees[path] = Parse(text, path);
            _compilation = _compilation?.ReplaceSyntaxTree(before, _trees[path]);
        }
    }

    /// <summary>The files that break a rule, and the folders with a file whose namespace is a folder's above.</summary>
    public IEnumerable<string> StillOld() => Paths.Where(path => Check(path).Any())
        .Concat(
            Paths.Where(path => Namespace(path, mayBeAbove: false).Any())
                .Select(path => $"{Path.GetDirectoryName(path)}/"));

    private IEnumerable<Finding> Namespace(string path, bool mayBeAbove)
    {
        var expected = $"{_rootNamespace}{Path.GetDirectoryName(path)![_folder.Length..].Replace('/', '.')}";
        var found = Tree(path).GetCompilationUnitRoot().Members.OfType<BaseNamespaceDeclarationSyntax>()
            .FirstOrDefault();
        var name = found?.Name.ToString();
        var isRight = name == expected || (mayBeAbove && expected.StartsWith($"{name}.", StringComparison.Ordinal));
        if (found is not null && !(isRight && found is FileScopedNamespaceDeclarationSyntax))
        {
            yield return new Finding(
                Rules.LineOf(found.Name.GetFirstToken()), $"`namespace {expected};` is what the folder says");
        }
    }

    private SyntaxTree Tree(string path) =>
        _trees.TryGetValue(path, out var tree) ? tree : _trees[path] = Parse(File.ReadAllText(path), path);

    private CSharpCompilation Compilation()
    {
        var built = $"artifacts/obj/{_name}";
        var usings = Directory.Exists(built)
            ? Directory.EnumerateFiles(built, "*.GlobalUsings.g.cs", SearchOption.AllDirectories).Take(1)
            : [];
        return _compilation ??= CSharpCompilation.Create(
            _assemblyName,
            Paths.Concat(usings).Select(Tree),
            Assemblies.Where(entry => entry.Key != _assemblyName)
                .Select(entry => MetadataReference.CreateFromFile(entry.Value)),
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, allowUnsafe: true));
    }

    private static SyntaxTree Parse(string text, string path) =>
        CSharpSyntaxTree.ParseText(text, new CSharpParseOptions(LanguageVersion.Preview), path);

    private static string? Property(string projectText, string name) =>
        Regex.Match(projectText, $"<{name}>(.*?)</{name}>") is { Success: true } match ? match.Groups[1].Value : null;

    // The runtime's own, and all that a build has put anywhere: test projects have their packages beside them.
    private static Dictionary<string, string> FindAssemblies()
    {
        var built = Directory.Exists("artifacts/bin")
            ? Directory.EnumerateFiles("artifacts/bin", "*.dll", SearchOption.AllDirectories)
                .Where(path => !path.Contains("/runtimes/", StringComparison.Ordinal))
            : [];
        var runtime = RuntimeEnvironment.GetRuntimeDirectory();
        var web = runtime.Replace("Microsoft.NETCore.App", "Microsoft.AspNetCore.App", StringComparison.Ordinal);
        return new[] { runtime, web }.Where(Directory.Exists)
            .SelectMany(folder => Directory.EnumerateFiles(folder, "*.dll"))
            .Concat(built)
            .GroupBy(path => Path.GetFileNameWithoutExtension(path), StringComparer.Ordinal)
            .Where(group => Regex.IsMatch(group.Key, "^[A-Za-z]")
                && !group.Key.StartsWith("lib", StringComparison.Ordinal))
            .ToDictionary(group => group.Key, group => group.First(), StringComparer.Ordinal);
    }
}

/// <summary>The rules that need no types.</summary>
internal static class Rules
{
    public const int ColumnsMax = 120;
    public const string Indent = "    ";

    private static readonly string[] Ranks =
        ["constants", "fields", "constructors", "properties", "public methods", "private methods", "nested types"];

    private static readonly SyntaxKind[] GoesOn =
    [
        SyntaxKind.CloseBraceToken, SyntaxKind.CloseParenToken, SyntaxKind.CloseBracketToken, SyntaxKind.CommaToken,
        SyntaxKind.SemicolonToken, SyntaxKind.DotToken, SyntaxKind.EqualsToken, SyntaxKind.ElseKeyword,
        SyntaxKind.CatchKeyword, SyntaxKind.FinallyKeyword, SyntaxKind.EndOfFileToken,
    ];

    public static int LineOf(SyntaxToken token) => token.GetLocation().GetLineSpan().StartLinePosition.Line;

    public static IEnumerable<Finding> Columns(SyntaxTree tree)
    {
        var lines = tree.GetText().Lines;
        return lines.Where(line => line.Span.Length > ColumnsMax).Select(line =>
            new Finding(line.LineNumber, $"{line.Span.Length} columns, more than {ColumnsMax}",
                Wrapping.OfComment(lines, line) ?? Wrapping.OfCode(tree, line)));
    }

    public static IEnumerable<Finding> Braces(SyntaxNode root)
    {
        foreach (var statement in root.DescendantNodes().OfType<StatementSyntax>())
        {
            var isBare = statement is not BlockSyntax && (statement.Parent switch
            {
                ElseClauseSyntax => statement is not IfStatementSyntax,
                UsingStatementSyntax => statement is not UsingStatementSyntax,
                FixedStatementSyntax => statement is not FixedStatementSyntax,
                IfStatementSyntax or CommonForEachStatementSyntax or ForStatementSyntax or WhileStatementSyntax
                    or DoStatementSyntax or LockStatementSyntax => true,
                _ => false,
            });
            if (isBare)
            {
                var text = root.SyntaxTree.GetText();
                var head = statement.GetFirstToken().GetPreviousToken();
                var span = TextSpan.FromBounds(head.Span.End, statement.Span.End);
                var owner = text.Lines[LineOf(statement.Parent!.GetFirstToken())].ToString();
                var margin = $"\n{owner[..^owner.TrimStart().Length]}";
                var braced = $"{margin}{{{margin}{Indent}{text.ToString(span).Trim()}{margin}}}";
                yield return new Finding(LineOf(head), "braces are missing", new TextChange(span, braced));
            }
        }
    }

    public static IEnumerable<Finding> BlankLines(SyntaxNode root)
    {
        var lines = root.SyntaxTree.GetText().Lines;
        foreach (var brace in root.DescendantTokens().Where(token => token.IsKind(SyntaxKind.CloseBraceToken)))
        {
            var next = brace.GetNextToken();
            var line = lines[LineOf(brace)];
            var endsSomething = brace.Parent is BlockSyntax or BaseTypeDeclarationSyntax or AccessorListSyntax
                or SwitchStatementSyntax;
            if (endsSomething
                && line.ToString().TrimStart().StartsWith('}')
                && !GoesOn.Contains(next.Kind())
                && next.Parent is not (AccessorDeclarationSyntax or DoStatementSyntax)
                && LineOf(next) > line.LineNumber
                && !string.IsNullOrWhiteSpace(lines[line.LineNumber + 1].ToString()))
            {
                var edit = new TextChange(new TextSpan(line.EndIncludingLineBreak, 0), "\n");
                yield return new Finding(line.LineNumber, "a blank line is missing after the brace", edit);
            }
        }
    }

    public static IEnumerable<Finding> Order(SyntaxNode root)
    {
        foreach (var type in root.DescendantNodes().OfType<TypeDeclarationSyntax>())
        {
            for (var at = 1; at < type.Members.Count; at++)
            {
                var (before, rank) = (Rank(type.Members[at - 1]), Rank(type.Members[at]));
                if (rank < before)
                {
                    yield return new Finding(
                        LineOf(type.Members[at].GetFirstToken()), $"{Ranks[rank]} go before {Ranks[before]}",
                        Sorted(type));
                    break;
                }
            }
        }
    }

    private static int Rank(MemberDeclarationSyntax member) => member switch
    {
        FieldDeclarationSyntax field when field.Modifiers.Any(SyntaxKind.ConstKeyword) => 0,
        BaseFieldDeclarationSyntax => 1,
        ConstructorDeclarationSyntax or DestructorDeclarationSyntax => 2,
        BasePropertyDeclarationSyntax => 3,
        MethodDeclarationSyntax { ExplicitInterfaceSpecifier: null } method when IsPrivate(method) => 5,
        BaseMethodDeclarationSyntax => 4,
        _ => 6,
    };

    private static bool IsPrivate(MethodDeclarationSyntax method) =>
        method.Parent is not InterfaceDeclarationSyntax
        && !method.Modifiers.Any(modifier => modifier.Kind() is SyntaxKind.PublicKeyword or SyntaxKind.InternalKeyword
            or SyntaxKind.ProtectedKeyword);

    // Fields keep their order among themselves, which is that of their initializers. Compiler directives stay put.
    private static TextChange? Sorted(TypeDeclarationSyntax type)
    {
        if (type.Members.Any(member => member.ContainsDirectives))
        {
            return null;
        }

        var text = "";
        var members = type.Members.OrderBy(Rank).ToList();
        for (var at = 0; at < members.Count; at++)
        {
            var member = members[at].ToFullString();
            var body = member.TrimStart('\n');
            var isApart = at > 0 && (body.Length < member.Length || members[at] == type.Members[0]
                || Rank(members[at]) != Rank(members[at - 1]));
            text += isApart ? $"\n{body}" : body;
        }

        return new TextChange(TextSpan.FromBounds(type.Members[0].FullSpan.Start, type.Members[^1].FullSpan.End), text);
    }
}

/// <summary>Breaks a line that is too long where its outermost expression can be broken.</summary>
internal static class Wrapping
{
    private static readonly Regex Comment = new("^ *//[/]? (?=[^ ])");

    // What is too much goes before the text of the next line, if that goes on with the same sentence.
    public static TextChange? OfComment(TextLineCollection lines, TextLine line)
    {
        var text = line.ToString();
        var margin = Comment.Match(text).Value;
        var space = text.LastIndexOf(' ', Rules.ColumnsMax);
        while (space > 0 && text.LastIndexOf('<', space) > text.LastIndexOf('>', space))
        {
            space = text.LastIndexOf(' ', space - 1);
        }

        if (margin.Length == 0 || space <= margin.Length)
        {
            return null;
        }

        var wrapped = $"\n{margin}{text[(space + 1)..]}";
        var next = lines[line.LineNumber + 1].ToString();
        var goesOn = Comment.Match(next).Value == margin && !text.EndsWith('>') && char.IsLetter(next[margin.Length]);
        return goesOn
            ? new TextChange(
                TextSpan.FromBounds(line.Start + space, line.EndIncludingLineBreak + margin.Length), $"{wrapped} ")
            : new TextChange(TextSpan.FromBounds(line.Start + space, line.End), wrapped);
    }

    public static TextChange? OfCode(SyntaxTree tree, TextLine line)
    {
        var text = line.ToString();
        var margin = text[..^text.TrimStart().Length];
        var next = tree.GetText().Lines[line.LineNumber + 1].ToString();
        var goesOnIndented = next[..^next.TrimStart().Length] == margin + Rules.Indent;
        var breaks =
            from token in tree.GetRoot().DescendantTokens(line.Span)
            let before = token.GetPreviousToken()
            where before.SpanStart >= line.Start && token.SpanStart < line.End
                && before.Span.End - line.Start <= Rules.ColumnsMax
            let found = Whole(before, token)
            where found.Node is not null
            let whole = (Node: found.Node!, found.MayGoOn, found.Penalty)
            where !whole.Node.Ancestors().Any(node => node is InterpolatedStringExpressionSyntax)
                && (whole.Node.SpanStart < line.Start || whole.Node.Span.End <= line.End
                    || (whole.MayGoOn && goesOnIndented))
            let indent = whole.Node.SpanStart < line.Start ? margin : margin + Rules.Indent
            let isTooLong = indent.Length + line.End - token.SpanStart > Rules.ColumnsMax
            let opens = before.IsKind(SyntaxKind.OpenParenToken) || token.IsKind(SyntaxKind.QuestionToken)
            let depth = whole.Node.Ancestors().Count()
            orderby whole.Penalty + depth, opens descending, isTooLong, token.SpanStart descending
            select new TextChange(TextSpan.FromBounds(before.Span.End, token.SpanStart), $"\n{indent}");
        return breaks.Select(change => (TextChange?)change).FirstOrDefault();
    }

    // What a break between two tokens would break, and how much one would rather not.
    private static (SyntaxNode? Node, bool MayGoOn, int Penalty) Whole(SyntaxToken before, SyntaxToken token) =>
        (before.Parent, token.Parent) switch
        {
            (ArrowExpressionClauseSyntax or SwitchExpressionArmSyntax, _)
                when before.IsKind(SyntaxKind.EqualsGreaterThanToken) => (before.Parent, false, 0),
            (LambdaExpressionSyntax { ExpressionBody: not null }, _)
                when before.IsKind(SyntaxKind.EqualsGreaterThanToken) => (before.Parent, false, 10),
            (BaseArgumentListSyntax or BaseParameterListSyntax or AttributeArgumentListSyntax, _)
                when before.Kind() is SyntaxKind.OpenParenToken or SyntaxKind.CommaToken
                    && !token.IsKind(SyntaxKind.CloseParenToken) =>
                (before.Parent, true, IsChained(before.Parent) ? 5 : 1),
            (CollectionExpressionSyntax or InitializerExpressionSyntax or TupleExpressionSyntax, _)
                when before.IsKind(SyntaxKind.CommaToken) => (before.Parent, true, 0),
            (_, BinaryExpressionSyntax or BinaryPatternSyntax or ConditionalExpressionSyntax) =>
                (token.Parent, true, 0),
            (_, MemberAccessExpressionSyntax { Expression: InvocationExpressionSyntax })
                when token.IsKind(SyntaxKind.DotToken) => (token.Parent, true, 2),
            (EqualsValueClauseSyntax or AssignmentExpressionSyntax, _) when before.IsKind(SyntaxKind.EqualsToken) =>
                (before.Parent, false, 50),
            _ => default,
        };

    private static bool IsChained(SyntaxNode list) =>
        list.Parent is InvocationExpressionSyntax
        {
            Expression: MemberAccessExpressionSyntax { Expression: InvocationExpressionSyntax },
        };
}

/// <summary>Finds declared types that `var` would infer just so.</summary>
internal static class Inference
{
    public static IEnumerable<Finding> Check(SyntaxNode root, Func<SemanticModel> bind)
    {
        SemanticModel? model = null;
        foreach (var node in root.DescendantNodes())
        {
            var type = node switch
            {
                VariableDeclarationSyntax { Parent: not (BaseFieldDeclarationSyntax or FixedStatementSyntax) } variable
                    when variable.Variables is [{ Initializer: not null }]
                        && variable.Parent is not LocalDeclarationStatementSyntax { IsConst: true } => variable.Type,
                ForEachStatementSyntax each => each.Type,
                DeclarationExpressionSyntax { Designation: SingleVariableDesignationSyntax } declaration =>
                    declaration.Type,
                _ => null,
            };
            type = type is RefTypeSyntax reference ? reference.Type : type;
            if (type is not null && !type.IsVar && IsInferred(model ??= bind(), node))
            {
                yield return new Finding(
                    Rules.LineOf(type.GetFirstToken()), $"`var` says {type} here", new TextChange(type.Span, "var"));
            }
        }
    }

    private static bool IsInferred(SemanticModel model, SyntaxNode node) => node switch
    {
        VariableDeclarationSyntax variable => IsInferred(model, variable),
        ForEachStatementSyntax each => model.GetForEachStatementInfo(each) is
            { ElementType: not null and not IErrorTypeSymbol, ElementConversion.IsIdentity: true },
        _ when node.Parent is ArgumentSyntax { RefKindKeyword.RawKind: (int)SyntaxKind.OutKeyword } =>
            IsInferredOut(model, node),
        _ => IsInferredPart(model, node),
    };

    private static bool IsInferred(SemanticModel model, VariableDeclarationSyntax variable)
    {
        var value = variable.Variables[0].Initializer!.Value;
        value = value is RefExpressionSyntax reference ? reference.Expression : value;
        var declared = model.GetTypeInfo(variable.Type is RefTypeSyntax type ? type.Type : variable.Type).Type;
        return declared is not null and not IErrorTypeSymbol
            && value is not (StackAllocArrayCreationExpressionSyntax or ImplicitStackAllocArrayCreationExpressionSyntax
                or ImplicitObjectCreationExpressionSyntax or InitializerExpressionSyntax
                or AnonymousFunctionExpressionSyntax)
            && !value.IsKind(SyntaxKind.DefaultLiteralExpression)
            && !value.DescendantNodes().Any(inner => inner.IsKind(SyntaxKind.DefaultLiteralExpression))
            && SymbolEqualityComparer.Default.Equals(model.GetTypeInfo(value).Type, declared);
    }

    // With `var` the call must still mean the same method: another overload, or none, may fit then.
    private static bool IsInferredOut(SemanticModel model, SyntaxNode node)
    {
        var type = ((DeclarationExpressionSyntax)node).Type;
        var call = node.Parent!.Parent!.Parent;
        if (call is not (InvocationExpressionSyntax or ObjectCreationExpressionSyntax)
            || model.GetSymbolInfo(call).Symbol is not { } called)
        {
            return false;
        }

        var inferred = call.ReplaceNode(type, SyntaxFactory.IdentifierName("var").WithTriviaFrom(type));
        var found = model.GetSpeculativeSymbolInfo(call.SpanStart, inferred, SpeculativeBindingOption.BindAsExpression)
            .Symbol;
        return SymbolEqualityComparer.Default.Equals(found, called);
    }

    // One variable of `(A a, B b) = ...`, or of a foreach over such pairs.
    private static bool IsInferredPart(SemanticModel model, SyntaxNode node)
    {
        var path = new Stack<int>();
        var at = node;
        while (at.Parent is ArgumentSyntax { Parent: TupleExpressionSyntax tuple } argument)
        {
            path.Push(tuple.Arguments.IndexOf(argument));
            at = tuple;
        }

        DeconstructionInfo? whole = at.Parent switch
        {
            _ when path.Count == 0 => null,
            AssignmentExpressionSyntax assignment => model.GetDeconstructionInfo(assignment),
            ForEachVariableStatementSyntax each => model.GetDeconstructionInfo(each),
            _ => null,
        };
        while (whole is { } part && path.TryPop(out var index))
        {
            whole = index < part.Nested.Length ? part.Nested[index] : null;
        }

        return whole?.Conversion is { IsIdentity: true };
    }
}
