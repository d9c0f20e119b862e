using System.Diagnostics;

namespace FastLog.LoadGen.Running;

/// <summary>Says on standard error what is going on.</summary>
internal sealed class Commentary
{
    private readonly Stopwatch _clock = Stopwatch.StartNew();

    /// <summary>What the reader of the figures has to know.</summary>
    public List<string> Notes { get; } = [];

    public void Say(string text, string mark = "  ") =>
        Console.Error.WriteLine($"{(int)_clock.Elapsed.TotalMinutes:D2}:{_clock.Elapsed:ss} {mark} {text}");

    /// <summary>Says something once, and keeps it for the report.</summary>
    public void Note(string text)
    {
        if (!Notes.Contains(text))
        {
            Notes.Add(text);
            Say(text);
        }
    }
}
