namespace FastLog.Platform.Memory;

/// <summary>
/// What the names have in common that a program makes up: all before their counter, time or random part. So
/// <c>console-consumer-4711</c> is of the family <c>console-consumer-*</c>, and a name without digits is its own.
/// </summary>
internal static class NameFamily
{
    private const int CharsMax = 64;

    public static string Of(string name)
    {
        var start = name.AsSpan(0, Math.Min(name.Length, CharsMax));
        var digit = start.IndexOfAnyInRange('0', '9');
        if (digit < 0)
        {
            return name.Length > CharsMax ? $"{start}*" : name;
        }

        // A hexadecimal number may begin with letters, but not in the middle of a word.
        var number = digit;
        while (number > 0 && char.IsAsciiHexDigit(start[number - 1]))
        {
            number--;
        }

        return $"{start[..(number > 0 && char.IsLetter(start[number - 1]) ? digit : number)]}*";
    }
}
