using System.Buffers;
using System.Diagnostics;
using System.Runtime.InteropServices;
using FastLog.Server.Commands.Health;
using FastLog.Storage;

namespace FastLog.Server.Commands.Bench;

/// <summary>What a disk does without a node, measured with the calls that a node makes.</summary>
/// <param name="FileSystem">Such as ext4; null if unknown.</param>
/// <param name="MegabytesPerSecond">The rate of large writes, each of which is synced.</param>
/// <param name="SyncMs">The median time to sync a small append, as <c>doctor</c> measures it.</param>
internal sealed record DiskFigures(string? FileSystem, double MegabytesPerSecond, double SyncMs)
{
    private const int WriteBytes = 16 << 20;
    private const long FileBytesMax = 1 << 30;

    public static DiskFigures Measure(string folder, TimeSpan time, CancellationToken cancellationToken)
    {
        var (files, path) = (new PosixFileSystem(), Path.Combine(folder, "probe"));
        using var file = files.Open(path, FileOpenMode.CreateOrTruncate);
        files.DeleteFile(path);
        var syncsMs = Machine.MeasureSyncs(file).Order().ToList();
        var rate = MeasureWrites(file, time, cancellationToken);
        return new(Machine.MountOf(file)?.Type, rate, syncsMs[syncsMs.Count / 2]);
    }

    private static double MeasureWrites(IFile file, TimeSpan time, CancellationToken cancellationToken)
    {
        // Direct writes need aligned memory, and random bytes keep a file system from compressing them.
        var memory = GC.AllocateUninitializedArray<byte>(WriteBytes + IFile.BlockBytes, pinned: true);
        var start = (int)(-Marshal.UnsafeAddrOfPinnedArrayElement(memory, 0) & (IFile.BlockBytes - 1));
        Random.Shared.NextBytes(memory);
        var (started, bytes) = (Stopwatch.GetTimestamp(), 0L);
        do
        {
            cancellationToken.ThrowIfCancellationRequested();
            file.WriteDirect(bytes % FileBytesMax, ReadOnlySequence<byte>.Empty, memory.AsSpan(start, WriteBytes));
            file.FlushData();
            bytes += WriteBytes;
        }
        while (Stopwatch.GetElapsedTime(started) < time);
        return bytes / 1e6 / Stopwatch.GetElapsedTime(started).TotalSeconds;
    }
}
