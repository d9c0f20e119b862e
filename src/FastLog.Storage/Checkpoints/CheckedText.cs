using System.Globalization;
using System.Text;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// A properties file that ends in a comment with its CRC-32C, by which a flipped bit is put right. Kafka and older
/// releases pass over the comment. A file without it, or one that was edited, is taken as it is.
/// </summary>
internal sealed class CheckedText(IFileSystem files, string path) : SideFile(files, path)
{
    private const string Comment = "# Remove this line when you edit the file. CRC-32C ";
    private const int DigitsCount = 8;

    /// <summary>The text without the comment; null when the file does not exist.</summary>
    public string? Read()
    {
        if (ReadBytes() is not { } bytes)
        {
            return null;
        }

        var length = bytes.Length - Comment.Length - DigitsCount - 1;
        // The flipped bit may be in the comment.
        if (length < 0 || Comment.Where((letter, i) => bytes[length + i] != letter).Count() > 1)
        {
            return Encoding.UTF8.GetString(bytes);
        }

        var digits = bytes.AsSpan(length + Comment.Length, DigitsCount);
        if (uint.TryParse(digits, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var crc))
        {
            _ = FlippedBit.TryRepair(bytes.AsSpan(0, length), ref crc);
        }

        return Encoding.UTF8.GetString(bytes, 0, length);
    }

    public void Write(string text) => WriteText(WithComment(text));

    /// <summary>Rewrites a file whose comment is missing or does not fit.</summary>
    public void Refresh()
    {
        if (Read() is { } text && ReadText() != WithComment(text))
        {
            Write(text);
        }
    }

    private static string WithComment(string text)
    {
        var lines = text.EndsWith('\n') ? text : text + '\n';
        return $"{lines}{Comment}{Crc32C.Compute(Encoding.UTF8.GetBytes(lines)):x8}\n";
    }
}
