using Microsoft.Win32.SafeHandles;

namespace FastLog.Storage;

/// <summary>
/// A file with zeros in place of the blocks that the device cannot read. Checks then fail there as at other damage.
/// </summary>
internal sealed class SalvagedFile(IReadableFile file, long length) : IReadableFile
{
    public string Path => file.Path;

    public SafeFileHandle? Handle => null;

    /// <summary>The positions of the unreadable blocks that were met.</summary>
    public SortedSet<long> UnreadableBlocks { get; } = [];

    /// <summary>Whether one of those blocks reaches into a range of positions.</summary>
    public bool HasFailedBetween(long position, long end) => UnreadableBlocks.Count > 0
        && UnreadableBlocks.GetViewBetween(position - IFile.BlockBytes + 1, end - 1).Count > 0;

    public int Read(long position, Span<byte> buffer)
    {
        buffer = buffer[..(int)Math.Clamp(length - position, 0, buffer.Length)];
        if (TryRead(position, buffer) is { } read)
        {
            return read;
        }

        buffer.Clear();
        for (var rest = buffer; !rest.IsEmpty;)
        {
            var inside = (int)(position % IFile.BlockBytes);
            var part = rest[..Math.Min(rest.Length, IFile.BlockBytes - inside)];
            if (TryRead(position, part) is null)
            {
                UnreadableBlocks.Add(position - inside);
            }

            position += part.Length;
            rest = rest[part.Length..];
        }

        return buffer.Length;
    }

    private int? TryRead(long position, Span<byte> buffer)
    {
        try
        {
            return file.Read(position, buffer);
        }
        catch (DiskException failure) when (failure.IsUnreadable && !failure.IsNotFound)
        {
            return null;
        }
    }
}
