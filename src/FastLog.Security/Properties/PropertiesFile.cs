namespace FastLog.Security.Properties;

/// <summary>Reads properties files, those of brokers and those of clients.</summary>
public static class PropertiesFile
{
    /// <summary>The largest file that is read.</summary>
    public const int BytesMax = 1024 * 1024;

    /// <summary>The keys and values of a text, in its order; a key may be there twice. The values are
    /// trimmed.</summary>
    /// <exception cref="FormatException">An escape is malformed.</exception>
    public static IReadOnlyList<KeyValuePair<string, string>> Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return PropertiesParser.Parse(text);
    }

    /// <summary>Reads a file in UTF-8, or in the encoding that its byte-order mark names.</summary>
    /// <exception cref="FormatException">It cannot be read, is too large or malformed; the message names
    /// it.</exception>
    public static IReadOnlyList<KeyValuePair<string, string>> Read(string path) => Read(path, PropertiesParser.Parse);

    /// <summary>Reads a file that holds a single value, such as a password, without the end of its last line.</summary>
    /// <exception cref="FormatException">It cannot be read or is too large; the message names it.</exception>
    public static string ReadValue(string path) => Read(path, text => RequireText(text.TrimEnd('\r', '\n'), line: 1));

    /// <summary>Reads a file with a syntax of its own. The parser gives what is no comment to
    /// <see cref="RequireText"/>.</summary>
    /// <exception cref="FormatException">It cannot be read, is too large or malformed; the message names
    /// it.</exception>
    public static TResult Read<TResult>(string path, Func<string, TResult> parse, int bytesMax = BytesMax)
    {
        try
        {
            using var reader = new StreamReader(path);
            var text = new char[bytesMax + 1];
            var length = reader.ReadBlock(text);
            return length <= bytesMax
                ? parse(new string(text, 0, length))
                : throw new FormatException($"the file is larger than {bytesMax} bytes");
        }
        catch (FormatException e)
        {
            throw new FormatException($"{Quoted.Plain(path)}: {e.Message}", e);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new FormatException($"{Quoted.Plain(path)}: no such file", e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new FormatException($"{Quoted.Plain(path)}: cannot be read: {Quoted.Plain(e.Message)}", e);
        }
    }

    /// <summary>Refuses what the reader has made of bytes that are no text, so that no name or secret is changed
    /// unnoticed. A NUL is what UTF-16 without its mark looks like.</summary>
    /// <param name="text">A part of a file.</param>
    /// <param name="line">The line on which it begins.</param>
    public static string RequireText(string text, int line) =>
        text.AsSpan().IndexOfAny('\uFFFD', '\0') is >= 0 and var at
        ? throw new FormatException(
            $"line {line + text.AsSpan(0, at).Count('\n')}: "
            + (text[at] == '\0'
                ? "a NUL character (expected a text in UTF-8, or in UTF-16 with a byte-order mark)"
                : "a byte that is not UTF-8 (save the file as UTF-8, for example with iconv -f latin1 -t utf-8)"))
        : text;
}
