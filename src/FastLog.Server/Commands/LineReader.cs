using System.Text;

namespace FastLog.Server.Commands;

/// <summary>
/// Cuts a stream into lines, many at a time: <see cref="ReadAsync"/> brings bytes, <see cref="TryTake"/> hands out the
/// lines in them. Lines end with a line feed, or with a carriage return and a line feed; the last one may lack its end. A UTF-8
/// byte-order mark at the start is no part of the first line. An input with carriage returns and no line feed is refused,
/// because it is either lines of another convention or one binary record.
/// </summary>
/// <param name="input">What to read.</param>
/// <param name="lineBytesMax">The longest line.</param>
/// <param name="isRaw">Takes the bytes as they are: only the line feed is left out.</param>
internal sealed class LineReader(Stream input, int lineBytesMax, bool isRaw = false)
{
    private const int InitialBytes = 256 * 1024;

    private byte[] _buffer = new byte[InitialBytes];
    private int _lineStart;
    private int _start;
    private int _end;
    private int _searched;

    /// <summary>The number of the line that was taken last, from 1 on.</summary>
    public long LineNumber { get; private set; }

    /// <summary>Whether all of the input was read.</summary>
    public bool IsAtEnd { get; private set; }

    /// <summary>Takes the next line, without its end; valid until <see cref="ReadAsync"/>.</summary>
    /// <exception cref="InvalidDataException">The input is UTF-16, or its lines end in CR alone.</exception>
    public bool TryTake(out ReadOnlySpan<byte> line)
    {
        var length = _buffer.AsSpan(_searched, _end - _searched).IndexOf((byte)'\n');
        if (length < 0 && (!IsAtEnd || _start == _end))
        {
            _searched = _end;
            line = default;
            return false;
        }

        var lineEnd = length < 0 ? _end : _searched + length;
        line = _buffer.AsSpan(_start, lineEnd - _start);
        _lineStart = _start;
        _start = _searched = length < 0 ? _end : lineEnd + 1;
        LineNumber++;
        if (!isRaw)
        {
            line = Strip(line, hasLineFeed: length >= 0);
            // A file of a byte-order mark alone has no line.
            return length >= 0 || !line.IsEmpty;
        }

        return true;
    }

    /// <summary>Puts the line that was taken last back, to be taken again.</summary>
    public void PutBack()
    {
        _start = _searched = _lineStart;
        LineNumber--;
    }

    /// <summary>Puts all lines back. Only for a caller that has done so before every <see cref="ReadAsync"/>.</summary>
    public void Rewind() => (_start, _searched, LineNumber) = (0, 0, 0);

    /// <summary>Reads more; false when there is no more.</summary>
    /// <exception cref="InvalidDataException">A line is longer than a record may be.</exception>
    public async ValueTask<bool> ReadAsync(CancellationToken cancellationToken)
    {
        if (IsAtEnd)
        {
            return false;
        }

        MakeRoom();
        // Reading a terminal or a pipe cannot be cancelled; what it brings after a Ctrl-C is left unread.
        var read = await input.ReadAsync(_buffer.AsMemory(_end), CancellationToken.None).AsTask()
            .WaitAsync(cancellationToken).ConfigureAwait(false);
        _end += read;
        IsAtEnd = read == 0;
        return !IsAtEnd || _start < _end;
    }

    private static void RefuseCarriageReturns(ReadOnlySpan<byte> firstLine)
    {
        if (firstLine.Contains((byte)'\r'))
        {
            throw new InvalidDataException(
                "line 1 has no line feed, because the lines of the input end in CR alone; convert them first "
                + "(tr '\\r' '\\n'), or store the input as one record with --raw");
        }
    }

    private ReadOnlySpan<byte> Strip(ReadOnlySpan<byte> line, bool hasLineFeed)
    {
        if (LineNumber == 1)
        {
            if (line is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..])
            {
                throw new InvalidDataException(
                    "the input is UTF-16; convert it to UTF-8 first (iconv -f UTF-16 -t UTF-8), or store its bytes "
                    + "with --raw");
            }

            if (!hasLineFeed)
            {
                RefuseCarriageReturns(line);
            }

            line = line.StartsWith(Encoding.UTF8.Preamble) ? line[Encoding.UTF8.Preamble.Length..] : line;
        }

        return hasLineFeed && line is [.., (byte)'\r'] ? line[..^1] : line;
    }

    private void MakeRoom()
    {
        if (_start > 0)
        {
            _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
            _searched -= _start;
            _end -= _start;
            _start = 0;
        }

        if (_end == _buffer.Length)
        {
            if (_end >= lineBytesMax)
            {
                if (LineNumber == 0 && !isRaw && !_buffer.Contains((byte)'\n'))
                {
                    RefuseCarriageReturns(_buffer);
                }

                throw new InvalidDataException($"line {LineNumber + 1} is longer than {lineBytesMax} bytes");
            }

            Array.Resize(ref _buffer, _buffer.Length * 2);
        }
    }
}
