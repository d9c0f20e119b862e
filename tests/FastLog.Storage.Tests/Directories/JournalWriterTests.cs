using FastLog.Storage.Flushing;

namespace FastLog.Storage.Tests;

/// <summary>On the kernel's files, where direct writes and the page cache have to agree.</summary>
[Trait("Speed", "Slow")]
public sealed class JournalWriterTests : IDisposable
{
    private const byte Untouched = 0xEE;

    private readonly string _path = Path.GetTempFileName();

    public void Dispose() => File.Delete(_path);

    [Theory]
    [InlineData(4096, 256 * 1024, 700, 3)]
    [InlineData(4096, 4 * 1024 * 1024, 128 * 1024, 40)]
    [InlineData(4096, 70_000_123, 128 * 1024, 80)]
    [InlineData(5001, 300_003, 9000, 3)]
    [InlineData(6144, 2048, 100, 2)]
    public void A_half_holds_all_entries_in_order_and_its_neighbours_stay_as_they_were(
        int halfStart, int halfBytes, int entryBytesMax, int roundEntriesMax)
    {
        var random = new Random(halfBytes);
        var halfEnd = halfStart + halfBytes;
        var expected = Enumerable.Repeat(Untouched, halfEnd + 10_000).ToArray();
        File.WriteAllBytes(_path, expected);
        using var file = new PosixFileSystem().Open(_path, FileOpenMode.ReadWrite);
        var writer = new JournalWriter(file, Math.Min(halfBytes + JournalWriter.SpareBytes, 1 << 20));

        for (var lap = 0; lap < 2; lap++)
        {
            // The entry that starts a half is not the writer's.
            random.NextBytes(expected.AsSpan(halfStart, halfBytes));
            file.Write(halfStart, expected.AsSpan(halfStart, 63));
            for (var position = halfStart + 63; position < halfEnd;)
            {
                writer.Begin(halfStart, halfEnd, position);
                for (var entries = random.Next(roundEntriesMax + 1); entries > 0; entries--)
                {
                    var (at, size) = ((int)writer.Position, random.Next(entryBytesMax));
                    var entry = expected.AsSpan(at, Math.Min(size, halfEnd - at));
                    entry.CopyTo(writer.SpaceFor(entry.Length));
                    writer.Advance(entry.Length);
                }

                // Some rounds fail before their end, and the next begins where they began.
                if (random.Next(5) > 0)
                {
                    writer.End(trailer: default, RoundPlace.RoundUp(writer.Position, IFile.BlockBytes));
                    position = (int)writer.Position;
                }
            }

            Assert.Equal(expected.Length, expected.AsSpan().CommonPrefixLength(File.ReadAllBytes(_path)));
        }
    }
}
