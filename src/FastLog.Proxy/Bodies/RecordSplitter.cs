using System.Buffers;

namespace FastLog.Proxy.Bodies;

/// <summary>
/// Finds where the records of a stream end: JSON objects, one after the other. It only counts braces outside of
/// strings, and looks at each byte once, however the bytes arrive. The runtime's reader would read an unfinished string
/// again after each piece.
/// </summary>
internal sealed class RecordSplitter
{
    private static readonly SearchValues<byte> Marks = SearchValues.Create("{}\""u8);

    // White space, and the bytes of a byte-order mark.
    private static readonly SearchValues<byte> Gaps = SearchValues.Create([.. " \t\r\n"u8, 0xEF, 0xBB, 0xBF]);

    private int _position;
    private int _start;
    private int _depth;
    private bool _isInString;

    /// <summary>Whether something other than an object has come, after which no record can be found.</summary>
    public bool IsLost { get; private set; }

    /// <summary>Whether a record has begun and not ended.</summary>
    public bool IsInRecord => _depth > 0;

    /// <summary>How many of the bytes belong to no unfinished record.</summary>
    public int FinishedBytes => IsInRecord ? _start : _position;

    /// <summary>Adds the records that have ended since the last call.</summary>
    /// <param name="bytes">The bytes of the last call, and perhaps more.</param>
    /// <param name="records">Gets where they lie.</param>
    public void Split(ReadOnlySpan<byte> bytes, List<Range> records)
    {
        while (_position < bytes.Length && !IsLost)
        {
            var rest = bytes[_position..];
            var found = _isInString ? rest.IndexOfAny((byte)'"', (byte)'\\')
                : IsInRecord ? rest.IndexOfAny(Marks)
                : rest.IndexOfAnyExcept(Gaps);
            if (found < 0)
            {
                _position = bytes.Length;
                return;
            }

            _start = IsInRecord ? _start : _position + found;
            IsLost = !IsInRecord && rest[found] != '{';
            _position += found + (rest[found] == '\\' && !IsLost ? 2 : 1);
            _isInString ^= rest[found] == '"';
            _depth += rest[found] == '{' ? 1 : 0;
            if (rest[found] == '}' && !IsLost && --_depth == 0)
            {
                records.Add(_start.._position);
            }
        }
    }

    /// <summary>The next call's bytes begin after the <see cref="FinishedBytes"/>.</summary>
    public void DropFinished() => (_position, _start) = (_position - FinishedBytes, 0);
}
