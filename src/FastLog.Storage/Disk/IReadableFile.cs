using Microsoft.Win32.SafeHandles;

namespace FastLog.Storage;

/// <summary>A file as its readers see it. Every failure is a <see cref="DiskException"/>.</summary>
public interface IReadableFile
{
    /// <summary>The path the file was opened by; only for messages.</summary>
    string Path { get; }

    /// <summary>The descriptor for sendfile; null where there is none (simulation, portable files).</summary>
    SafeFileHandle? Handle { get; }

    /// <summary>Fills the buffer from a position; fewer bytes come back only at the end of the file.</summary>
    int Read(long position, Span<byte> buffer);
}
