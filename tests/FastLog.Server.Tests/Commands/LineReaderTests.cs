using System.Text;
using FastLog.Server.Commands;

namespace FastLog.Server.Tests.Commands;

public class LineReaderTests
{
    [Theory]
    [InlineData("a\nb\n", "a|b")]
    [InlineData("a\nb", "a|b")]
    [InlineData("\n\n", "|")]
    [InlineData("", "")]
    [InlineData("a\r\nb\r\n", "a|b")]
    [InlineData("a\rb\nc\r", "a\rb|c\r")]
    [InlineData("\uFEFFa\n\uFEFFb", "a|\uFEFFb")]
    [InlineData("\uFEFF", "")]
    [InlineData("\uFEFF\r\n", "")]
    public async Task Lines_end_with_a_line_feed_or_the_end(string text, string lines) =>
        Assert.Equal(lines, string.Join('|', await ReadAllAsync(text, pieceBytes: 3, putBackEvery: int.MaxValue)));

    [Fact]
    public async Task Raw_lines_keep_their_mark_and_their_carriage_return()
    {
        var reader = new LineReader(new MemoryStream([0xEF, 0xBB, 0xBF, (byte)'a', (byte)'\r', (byte)'\n']), int.MaxValue, isRaw: true);
        await reader.ReadAsync(CancellationToken.None);
        Assert.True(reader.TryTake(out var line));
        Assert.Equal([0xEF, 0xBB, 0xBF, (byte)'a', (byte)'\r'], line.ToArray());
    }

    [Fact]
    public async Task Utf16_is_refused_by_its_name()
    {
        var reader = new LineReader(new MemoryStream([0xFF, 0xFE, (byte)'a', 0, (byte)'\n', 0]), int.MaxValue);
        await reader.ReadAsync(CancellationToken.None);
        Assert.Contains("UTF-16", Assert.Throws<InvalidDataException>(() => reader.TryTake(out _)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(300_000)]
    public async Task Lines_that_end_in_a_carriage_return_alone_are_refused_with_the_cause(int count)
    {
        var input = Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat("a\r", count)));
        var reader = new LineReader(new MemoryStream(input), lineBytesMax: 300_000);

        var refusal = await Assert.ThrowsAsync<InvalidDataException>(async () =>
        {
            while (await reader.ReadAsync(CancellationToken.None))
            {
                Assert.False(reader.TryTake(out _));
            }
        });

        Assert.Contains("end in CR alone", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(1_000_000)]
    public async Task Long_input_in_any_pieces_comes_whole(int pieceBytes)
    {
        var lines = Enumerable.Range(0, 3000).Select(i => new string((char)('a' + (i % 26)), i % 401)).ToList();
        var read = await ReadAllAsync(string.Join('\n', lines) + "\n", pieceBytes, putBackEvery: 7);
        Assert.Equal(lines, read);
    }

    [Fact]
    public async Task The_last_line_can_be_put_back_too() =>
        Assert.Equal(["a", "b"], await ReadAllAsync("a\nb", pieceBytes: 10, putBackEvery: 1));

    [Fact]
    public async Task A_line_beyond_the_bound_is_refused()
    {
        var reader = new LineReader(new MemoryStream(new byte[600_000]), lineBytesMax: 300_000);
        await Assert.ThrowsAsync<InvalidDataException>(async () =>
        {
            while (await reader.ReadAsync(CancellationToken.None))
            {
                Assert.False(reader.TryTake(out _));
            }
        });
    }

    private static async Task<List<string>> ReadAllAsync(string text, int pieceBytes, int putBackEvery)
    {
        var reader = new LineReader(new PieceStream(Encoding.UTF8.GetBytes(text), pieceBytes), int.MaxValue);
        List<string> lines = [];
        while (await reader.ReadAsync(CancellationToken.None))
        {
            TakeAll(reader, lines, putBackEvery);
        }

        return lines;
    }

    private static void TakeAll(LineReader reader, List<string> lines, int putBackEvery)
    {
        while (reader.TryTake(out var line))
        {
            if (lines.Count % putBackEvery == 0)
            {
                reader.PutBack();
                Assert.True(reader.TryTake(out line));
            }

            lines.Add(Encoding.UTF8.GetString(line));
        }
    }

    /// <summary>Gives no more than a few bytes at a time.</summary>
    private sealed class PieceStream(byte[] bytes, int pieceBytes) : MemoryStream(bytes)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            base.ReadAsync(buffer[..Math.Min(buffer.Length, pieceBytes)], cancellationToken);
    }
}
