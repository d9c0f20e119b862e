namespace FastLog.Server.Commands.Output;

/// <summary>How text stands out; the values are the codes that terminals know.</summary>
internal enum Colour
{
    Bold = 1,
    Red = 31,
    Green = 32,
    Yellow = 33,
}

/// <summary>Colours text for terminals, and never for pipes or files.</summary>
internal static class Colours
{
    /// <summary>The text as it is to be written to <paramref name="writer"/>.</summary>
    public static string Paint(string text, Colour colour, TextWriter writer) =>
        IsTerminal(writer)
        && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR"))
        && Environment.GetEnvironmentVariable("TERM") is not (null or "" or "dumb")
            ? $"\e[{(int)colour}m{text}\e[0m"
            : text;

    private static bool IsTerminal(TextWriter writer) =>
        writer == Console.Out ? !Console.IsOutputRedirected : writer == Console.Error && !Console.IsErrorRedirected;
}
