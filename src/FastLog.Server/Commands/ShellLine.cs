using System.Diagnostics;

namespace FastLog.Server.Commands;

/// <summary>Command lines for the system's shell.</summary>
internal static class ShellLine
{
    /// <summary>How to run a line that the user has typed.</summary>
    public static ProcessStartInfo StartInfo(string line) => OperatingSystem.IsWindows()
        // cmd.exe does not understand the escapes that .NET gives a list of arguments.
        ? new("cmd.exe", $"/s /c \"{line}\"")
        : new("/bin/sh", ["-c", line]);

    /// <summary>A line that a user can paste into a shell, which then passes on exactly these words.</summary>
    public static string Of(IEnumerable<string> words) => string.Join(' ', words.Select(Quote));

    private static string Quote(string word) =>
        word.Length > 0 && word.All(c => char.IsAsciiLetterOrDigit(c) || "-_.,:/=".Contains(c)) ? word
        : OperatingSystem.IsWindows() ? $"\"{word.Replace("\"", "\\\"", StringComparison.Ordinal)}\""
        : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
