using System.Buffers;
using System.Diagnostics;
using FastLog.Load.Local;
using FastLog.Storage;

namespace FastLog.Server.Commands.Bench;

/// <summary>Measures how long bytes that arrive at a steady rate wait for a disk without a node.</summary>
internal static class PacedDisk
{
    /// <summary>Appends to a file without a name, and begins it again when it is full.</summary>
    public static DiskLatency Measure(
        string folder, long fileBytesMax, double megabytesPerSecond, int timeMs, CancellationToken cancellationToken)
    {
        using var file = DiskFigures.OpenProbe(folder);
        var memory = DiskFigures.RandomBlocks();
        var (bytesPerMs, position, clock) = (Math.Max(1, megabytesPerSecond * 1e3), 0L, Stopwatch.StartNew());
        var waitsMs = Pace(
            Math.Max(1, timeMs), (int)Math.Clamp(memory.Length / bytesPerMs, 1, int.MaxValue), NowMs, Sleep, Store);
        waitsMs.Sort();
        return new(megabytesPerSecond, waitsMs[waitsMs.Count / 2], waitsMs[(int)(waitsMs.Count * 0.99)]);

        double NowMs() => clock.Elapsed.TotalMilliseconds;

        static void Sleep() => Thread.Sleep(1);

        void Store(int piecesCount)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var blocksCount = Math.Max(1, Math.Round(piecesCount * bytesPerMs / IFile.BlockBytes));
            var bytes = (int)Math.Min(memory.Length, blocksCount * IFile.BlockBytes);
            position = position + bytes > fileBytesMax ? 0 : position;
            file.WriteDirect(position, ReadOnlySequence<byte>.Empty, memory.Span[..bytes]);
            file.FlushData();
            position += bytes;
        }
    }

    /// <summary>A piece is due each millisecond, and each write takes all that are due, as a group commit does. So a
    /// stall counts for every piece that it delays.</summary>
    /// <returns>How long each piece waited, in ms.</returns>
    public static List<double> Pace(
        int piecesCount, int writePiecesMax, Func<double> nowMs, Action sleep, Action<int> store)
    {
        List<double> waitsMs = [];
        while (waitsMs.Count < piecesCount)
        {
            var dueCount = (int)Math.Min(piecesCount, nowMs() + 1) - waitsMs.Count;
            if (dueCount <= 0)
            {
                sleep();
                continue;
            }

            var count = Math.Min(dueCount, writePiecesMax);
            store(count);
            var storedMs = nowMs();
            waitsMs.AddRange(Enumerable.Range(waitsMs.Count, count).Select(dueMs => storedMs - dueMs));
        }

        return waitsMs;
    }
}
