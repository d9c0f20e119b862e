using System.Buffers;
using System.Diagnostics;
using System.Runtime.InteropServices;
using FastLog.Load.Local;
using FastLog.Server.Commands.Health;
using FastLog.Storage;

namespace FastLog.Server.Commands.Bench;

/// <summary>Measures what a disk does without a node, with the calls that a node makes.</summary>
internal static class DiskFigures
{
    private const int WriteBytes = 16 << 20;
    private const long FileBytesMax = 1 << 30;

    public static BareDisk Measure(string folder, TimeSpan time, CancellationToken cancellationToken)
    {
        using var file = OpenProbe(folder);
        var syncsMs = Machine.MeasureSyncs(file).Order().ToList();
        var rate = MeasureWrites(file, time, cancellationToken);
        return new(Machine.MountOf(file)?.Type, rate, syncsMs[syncsMs.Count / 2]);
    }

    /// <summary>A file without a name, which goes when it is closed.</summary>
    public static IFile OpenProbe(string folder)
    {
        var (files, path) = (new PosixFileSystem(), Path.Combine(folder, "probe"));
        var file = files.Open(path, FileOpenMode.CreateOrTruncate);
        files.DeleteFile(path);
        return file;
    }

    /// <summary>Direct writes need aligned memory, and random bytes keep a file system from compressing them.</summary>
    public static ReadOnlyMemory<byte> RandomBlocks()
    {
        var memory = GC.AllocateUninitializedArray<byte>(WriteBytes + IFile.BlockBytes, pinned: true);
        var start = (int)(-Marshal.UnsafeAddrOfPinnedArrayElement(memory, 0) & (IFile.BlockBytes - 1));
        Random.Shared.NextBytes(memory);
        return memory.AsMemory(start, WriteBytes);
    }

    private static double MeasureWrites(IFile file, TimeSpan time, CancellationToken cancellationToken)
    {
        var memory = RandomBlocks();
        var (started, bytes) = (Stopwatch.GetTimestamp(), 0L);
        do
        {
            cancellationToken.ThrowIfCancellationRequested();
            file.WriteDirect(bytes % FileBytesMax, ReadOnlySequence<byte>.Empty, memory.Span);
            file.FlushData();
            bytes += WriteBytes;
        }
        while (Stopwatch.GetElapsedTime(started) < time);
        return bytes / 1e6 / Stopwatch.GetElapsedTime(started).TotalSeconds;
    }
}
