using System.Buffers;

namespace FastLog.Platform.Memory;

/// <summary>
/// What the names have in common that a program makes up: the words before their counter, time or random part. That is
/// the first word with a digit, or else the last word. So <c>console-consumer-4711</c> is of the family
/// <c>console-consumer-*</c>, and <c>job-xKq</c> of <c>job-*</c>. A single word without digits is its own family.
/// </summary>
public static class NameFamily
{
    private const int CharsMax = 64;

    private static readonly SearchValues<char> Separators = SearchValues.Create("-_.:/@ ");

    public static string Of(string name)
    {
        var start = name.AsSpan(0, Math.Min(name.Length, CharsMax));
        var digit = start.IndexOfAnyInRange('0', '9');
        if ((digit < 0 ? start : start[..digit]).LastIndexOfAny(Separators) is >= 0 and var separator)
        {
            return $"{start[..(separator + 1)]}*";
        }

        if (digit < 0)
        {
            return name.Length > CharsMax ? $"{start}*" : name;
        }

        // A counter may follow a word directly. A word in which letters follow digits is random as a whole.
        return start[digit..].ContainsAnyExceptInRange('0', '9') ? "*" : $"{start[..digit]}*";
    }
}
