using System.Runtime.CompilerServices;

namespace FastLog.Simulation.Machines;

/// <summary>The text of an event. It is only evaluated when the history is read, so it must change nothing.</summary>
[InterpolatedStringHandler]
internal ref struct NoteText
{
    private DefaultInterpolatedStringHandler _text;

    public NoteText(int literalLength, int formattedCount, History history, out bool isRead)
    {
        isRead = history.IsTold;
        _text = isRead ? new(literalLength, formattedCount) : default;
    }

    public void AppendLiteral(string value) => _text.AppendLiteral(value);

    public void AppendFormatted<T>(T value, int alignment = 0, string? format = null) =>
        _text.AppendFormatted(value, alignment, format);

    public string ToStringAndClear() => _text.ToStringAndClear();
}
