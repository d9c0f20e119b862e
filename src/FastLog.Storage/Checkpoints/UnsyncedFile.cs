namespace FastLog.Storage;

/// <summary>Small files that are written by the thousand and synced together.</summary>
internal static class UnsyncedFile
{
    public static void Write(IFileSystem files, string path, ReadOnlySpan<byte> bytes)
    {
        // ext4 sends a file that was truncated to the disk when it is closed, a new one too: each in its own request.
        using var file = files.Open(path, FileOpenMode.OpenOrCreate);
        if (file.Length > 0)
        {
            file.Truncate(0);
        }

        file.Write(0, bytes);
    }
}
