using System.Runtime.InteropServices;

namespace FastLog.LoadGen.Volumes;

/// <summary>The parts of <c>linux/fuse.h</c>, version 7.31, that one file of a fixed size needs.</summary>
internal static class FuseMessages
{
    public const int TransferBytesMax = 1 << 20;

    private const int AsyncRead = 1;
    private const int BigWrites = 1 << 5;
    private const int AsyncDirectIo = 1 << 15;
    private const int HasPagesMax = 1 << 22;
    private const int RegularFile = 0x8000;

    public enum Operation
    {
        Forget = 2,
        GetAttributes = 3,
        Open = 14,
        Read = 15,
        Write = 16,
        DescribeFileSystem = 17,
        Init = 26,
        Interrupt = 36,
        ForgetMany = 42,
        Allocate = 43,
    }

    /// <summary><c>fuse_init_out</c>. The kernel is to neither split requests nor hold them back.</summary>
    public static byte[] InitReply() => new byte[64]
        .With(0, 7) // major
        .With(4, 31) // minor
        .With(12, AsyncRead | BigWrites | AsyncDirectIo | HasPagesMax)
        .With(16, short.MaxValue) // max_background
        .With(18, short.MaxValue) // congestion_threshold
        .With(20, TransferBytesMax)
        .With(28, (short)(TransferBytesMax / Environment.SystemPageSize));

    /// <summary><c>fuse_attr_out</c>.</summary>
    public static byte[] AttributesReply(long fileBytes) => new byte[104]
        .With(0, (long)int.MaxValue) // attr_valid
        .With(16, 1L) // ino
        .With(24, fileBytes)
        .With(76, RegularFile | (int)(UnixFileMode.UserRead | UnixFileMode.UserWrite))
        .With(80, 1); // nlink

    /// <summary><c>fuse_open_out</c>, without a handle or flags.</summary>
    public static byte[] OpenReply() => new byte[16];

    /// <summary><c>fuse_statfs_out</c>. Without a block size, a loop device passes no discards on.</summary>
    public static byte[] FileSystemReply() => new byte[80].With(40, Environment.SystemPageSize);

    private static byte[] With<T>(this byte[] message, int offset, T field)
        where T : unmanaged
    {
        MemoryMarshal.Write(message.AsSpan(offset), field);
        return message;
    }

    /// <summary><c>fuse_in_header</c>, and the range of a read, write or fallocate. A write's bytes follow.</summary>
    [StructLayout(LayoutKind.Explicit, Size = SizeInBytes)]
    public readonly struct Request
    {
        public const int SizeInBytes = 80;

        [FieldOffset(4)] public readonly Operation Operation;
        [FieldOffset(8)] public readonly long Id;
        [FieldOffset(48)] public readonly long Position;
        [FieldOffset(56)] public readonly int TransferBytes;
        [FieldOffset(56)] public readonly long AllocateBytes;
    }

    /// <summary><c>fuse_out_header</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public readonly record struct ReplyHeader(int TotalBytes, int NegatedError, long Id)
    {
        public const int SizeInBytes = 16;
    }
}
