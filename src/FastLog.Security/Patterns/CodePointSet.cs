using System.Globalization;
using System.Text;

namespace FastLog.Security.Patterns;

/// <summary>A set of Unicode code points. Immutable. Java's patterns match code points, and .NET's match UTF-16
/// units.</summary>
internal sealed class CodePointSet
{
    private const int CodePointMax = 0x10FFFF;
    private const int UnitMax = 0xFFFF;
    private const int CaseDistance = 'a' - 'A';

    // Ascending, and with a gap between any two.
    private readonly List<(int First, int Last)> _ranges = [];

    private CodePointSet(IEnumerable<(int First, int Last)> ranges)
    {
        foreach (var range in ranges.Order())
        {
            if (_ranges is [.., var last] && range.First <= last.Last + 1)
            {
                _ranges[^1] = (last.First, Math.Max(last.Last, range.Last));
            }
            else
            {
                _ranges.Add(range);
            }
        }
    }

    /// <summary>The code points from one to another.</summary>
    public static CodePointSet Of(int first, int last) => new([(first, last)]);

    /// <summary>The ranges that a text names by their first and last characters: "azAZ" for the letters.</summary>
    public static CodePointSet Of(string ends) => new(ends.Chunk(2).Select(pair => ((int)pair[0], (int)pair[1])));

    /// <summary>The code points of some of Unicode's categories.</summary>
    public static CodePointSet Of(Func<UnicodeCategory, bool> includes)
    {
        List<(int, int)> ranges = [];
        for (var first = 0; first <= CodePointMax;)
        {
            var (category, next) = (CharUnicodeInfo.GetUnicodeCategory(first), first + 1);
            while (next <= CodePointMax && CharUnicodeInfo.GetUnicodeCategory(next) == category)
            {
                next++;
            }

            if (includes(category))
            {
                ranges.Add((first, next - 1));
            }

            first = next;
        }

        return new CodePointSet(ranges);
    }

    public CodePointSet Union(CodePointSet other) => new(_ranges.Concat(other._ranges));

    public CodePointSet Intersect(CodePointSet other) => Complement().Union(other.Complement()).Complement();

    public CodePointSet Complement() => new(
        _ranges.Select(range => range.Last + 1).Prepend(0)
            .Zip(_ranges.Select(range => range.First - 1).Append(CodePointMax))
            .Where(gap => gap.First <= gap.Second));

    /// <summary>With each ASCII letter in both cases, which is all that Java's <c>(?i)</c> does.</summary>
    public CodePointSet InBothCases() => new(
    [
        .. _ranges,
        .. Within('a', 'z').Select(range => (range.First - CaseDistance, range.Last - CaseDistance)),
        .. Within('A', 'Z').Select(range => (range.First + CaseDistance, range.Last + CaseDistance)),
    ]);

    /// <summary>A .NET pattern that matches one of them, and never half a surrogate pair.</summary>
    public string ToPattern()
    {
        var units = string.Concat(Within(0, 0xD7FF).Concat(Within(0xE000, UnitMax)).Select(Units));
        var pairs = Within(UnitMax + 1, CodePointMax).SelectMany(Pairs).ToList();
        var single = units.Length > 0 ? $"[{units}]" : @"[^\u0000-\uFFFF]";
        return pairs.Count == 0 ? single : $"(?:{single}|{string.Join('|', pairs)})";
    }

    private static string Units((int First, int Last) range) => $@"\u{range.First:X4}-\u{range.Last:X4}";

    private static IEnumerable<string> Pairs((int First, int Last) range)
    {
        var (first, last) = (new Rune(range.First).ToString(), new Rune(range.Last).ToString());
        if (first[0] == last[0] || (first[1] == 0xDC00 && last[1] == 0xDFFF))
        {
            return [Pair((first[0], last[0]), (first[1], last[1]))];
        }

        string[] ends =
            [Pair((first[0], first[0]), (first[1], 0xDFFF)), Pair((last[0], last[0]), (0xDC00, last[1]))];
        return last[0] - first[0] == 1 ? ends : [.. ends, Pair((first[0] + 1, last[0] - 1), (0xDC00, 0xDFFF))];

        static string Pair((int, int) high, (int, int) low) => $"[{Units(high)}][{Units(low)}]";
    }

    private IEnumerable<(int First, int Last)> Within(int first, int last) => _ranges
        .Where(range => range.Last >= first && range.First <= last)
        .Select(range => (Math.Max(range.First, first), Math.Min(range.Last, last)));
}
