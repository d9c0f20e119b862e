using System.Collections.Concurrent;
using System.Globalization;

namespace FastLog.Security.Patterns;

/// <summary>The classes of characters that Java's patterns have names for.</summary>
internal static class NamedClasses
{
    // In the order of UnicodeCategory.
    private static readonly string[] Categories =
        "Lu Ll Lt Lm Lo Mn Mc Me Nd Nl No Zs Zl Zp Cc Cf Cs Co Pc Pd Ps Pe Pi Pf Po Sm Sc Sk So Cn".Split(' ');

    private static readonly ConcurrentDictionary<string, CodePointSet> OfCategories = new();

    /// <summary>What a dot does not match.</summary>
    public static CodePointSet LineEnds { get; } = CodePointSet.Of("\n\n\r\r\u0085\u0085\u2028\u2029");

    /// <summary>What <c>\b</c> takes for a word.</summary>
    public static CodePointSet WordParts =>
        OfCategory("L")!.Union(OfCategory("Nd")!).Union(OfCategory("Mn")!).Union(CodePointSet.Of("__"));

    /// <summary>The class of <c>\d</c> and the like, which unlike .NET's know only ASCII; null for none.</summary>
    public static CodePointSet? OfLetter(char letter) => letter switch
    {
        'd' => CodePointSet.Of("09"),
        'w' => CodePointSet.Of("azAZ09__"),
        's' => CodePointSet.Of("\t\r  "),
        'h' => CodePointSet.Of("\t\t  \u00A0\u00A0\u1680\u1680\u180E\u180E\u2000\u200A\u202F\u202F\u205F\u205F"
            + "\u3000\u3000"),
        'v' => LineEnds.Union(CodePointSet.Of("\n\r")),
        'D' or 'W' or 'S' or 'H' or 'V' => OfLetter(char.ToLowerInvariant(letter))!.Complement(),
        _ => null,
    };

    /// <summary>The class of <c>\p{NAME}</c>: one of POSIX or a category of Unicode; null for any other.</summary>
    public static CodePointSet? OfName(string name, bool ignoresCase) => name switch
    {
        "Lower" or "Upper" when ignoresCase => OfName("Alpha", ignoresCase),
        "Lu" or "Ll" or "Lt" when ignoresCase => OfCategory("Lu")!.Union(OfCategory("Ll")!).Union(OfCategory("Lt")!),
        "Lower" => CodePointSet.Of("az"),
        "Upper" => CodePointSet.Of("AZ"),
        "Alpha" => CodePointSet.Of("azAZ"),
        "Digit" => CodePointSet.Of("09"),
        "Alnum" => CodePointSet.Of("azAZ09"),
        "XDigit" => CodePointSet.Of("afAF09"),
        "Punct" => CodePointSet.Of("!/:@[`{~"),
        "Graph" => CodePointSet.Of("!~"),
        "Print" => CodePointSet.Of(" ~"),
        "Blank" => CodePointSet.Of("\t\t  "),
        "Space" => OfLetter('s'),
        "Cntrl" => CodePointSet.Of("\0\u001F\u007F\u007F"),
        "ASCII" => CodePointSet.Of("\0\u007F"),
        _ => OfCategory(name),
    };

    private static CodePointSet? OfCategory(string name)
    {
        return Enum.GetValues<UnicodeCategory>().Any(IsMeant)
            ? OfCategories.GetOrAdd(name, _ => CodePointSet.Of(IsMeant))
            : null;

        bool IsMeant(UnicodeCategory category) =>
            name.Length > 0 && Categories[(int)category].StartsWith(name, StringComparison.Ordinal);
    }
}
