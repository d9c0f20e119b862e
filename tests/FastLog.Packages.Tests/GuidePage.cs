using System.Text.RegularExpressions;

namespace FastLog.Packages.Tests;

/// <summary>A page of the manual, whose code a test runs as it stands there.</summary>
/// <param name="path">From the top of the checkout.</param>
public sealed partial class GuidePage(string path)
{
    private readonly string _text = File.ReadAllText(Path.Combine(PackageFeed.Checkout, path));

    /// <summary>What the page adds with <c>dotnet add package</c>.</summary>
    public string[] Packages => [.. AddedPackage().Matches(_text).Select(match => match.Groups[1].Value).Distinct()];

    /// <summary>All its blocks of C#.</summary>
    public IReadOnlyList<string> AllCode => [.. CodeBlock().Matches(_text).Select(match => match.Groups[1].Value)];

    /// <summary>The one block of C# that has these words.</summary>
    public string Code(string words) => Assert.Single(AllCode, code => code.Contains(words, StringComparison.Ordinal));

    [GeneratedRegex(@"^dotnet add package (\S+)", RegexOptions.Multiline)]
    private static partial Regex AddedPackage();

    [GeneratedRegex("^```csharp\n(.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeBlock();
}
