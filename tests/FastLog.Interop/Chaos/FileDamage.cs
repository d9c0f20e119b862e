using Microsoft.Win32.SafeHandles;

namespace FastLog.Interop.Chaos;

/// <summary>What a bad disk does to files, whether a process has them open or not.</summary>
internal static class FileDamage
{
    /// <summary>Turns every bit of one byte.</summary>
    public static void Flip(string path, long position)
    {
        using var file = Open(path);
        Span<byte> one = stackalloc byte[1];
        RandomAccess.Read(file, one, position);
        one[0] ^= 0xFF;
        RandomAccess.Write(file, one, position);
    }

    /// <summary>Takes the end off a file.</summary>
    public static void Shorten(string path, long length)
    {
        using var file = Open(path);
        RandomAccess.SetLength(file, length);
    }

    private static SafeFileHandle Open(string path) =>
        File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
}
