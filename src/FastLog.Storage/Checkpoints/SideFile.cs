using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace FastLog.Storage;

/// <summary>A small file beside the logs, which is read and written as a whole.</summary>
public class SideFile(IFileSystem files, string path)
{
    internal const string TemporarySuffix = ".tmp";

    // A checkpoint grows with the number of partitions; a file beyond this is not one of ours.
    private const int SizeBytesMax = 256 * 1024 * 1024;

    /// <summary>Where it lies.</summary>
    public string FilePath => path;

    /// <summary>Whether it is there.</summary>
    public bool Exists => files.FileExists(path);

    private protected IFileSystem Files => files;

    private protected string Folder => Path.GetDirectoryName(path)!;

    /// <summary>Whether only the file is at fault, and not its disk: it is malformed or may not be opened.</summary>
    public static bool IsDamage(Exception failure) =>
        failure is CheckpointFormatException or DiskException { IsRefused: true };

    /// <summary>Null when the file does not exist.</summary>
    public byte[]? ReadBytes()
    {
        if (!Exists)
        {
            return null;
        }

        using var file = files.Open(path, FileOpenMode.Read);
        var length = file.Length;
        var bytes = length <= SizeBytesMax
            ? new byte[length]
            : throw Damage($"the file has {length} bytes, which is too large for a file of this type");
        var read = file.Read(0, bytes);
        return read == length ? bytes : bytes[..read];
    }

    /// <summary>Null when the file does not exist.</summary>
    public string? ReadText() => ReadBytes() is { } bytes ? Encoding.UTF8.GetString(bytes) : null;

    /// <summary>Replaces the file durably. A crash leaves the old one or the new one.</summary>
    public void WriteBytes(ReadOnlySpan<byte> bytes)
    {
        var temporary = path + TemporarySuffix;
        using (var file = files.Open(temporary, FileOpenMode.CreateOrTruncate))
        {
            file.Write(0, bytes);
            file.FlushData();
        }

        files.Rename(temporary, path);
        files.SyncDirectory(Folder);
    }

    internal void WriteText(string text) => WriteBytes(Encoding.UTF8.GetBytes(text));

    /// <summary>Writes in place, for files that are written by the thousand and synced together.</summary>
    public void WriteUnsynced(ReadOnlySpan<byte> bytes)
    {
        // ext4 sends a file that was truncated to the disk when it is closed, a new one too: each in its own request.
        using var file = files.Open(path, FileOpenMode.OpenOrCreate);
        if (file.Length > 0)
        {
            file.Truncate(0);
        }

        file.Write(0, bytes);
    }

    /// <summary>Creates a marker durably: a file whose name says all.</summary>
    public void Mark()
    {
        files.Open(path, FileOpenMode.OpenOrCreate).Dispose();
        files.SyncDirectory(Folder);
    }

    internal void Delete()
    {
        DeleteUnsynced();
        files.SyncDirectory(Folder);
    }

    internal void DeleteUnsynced() => files.DeleteFile(path);

    private protected CheckpointFormatException Damage(string problem) => new(path, problem);
}

/// <summary>A side file of text. Each kind supplies only its format.</summary>
public abstract class SideFile<T>(IFileSystem files, string path) : SideFile(files, path)
{
    /// <summary>What a missing or damaged file stands for.</summary>
    protected abstract T Empty { get; }

    /// <exception cref="CheckpointFormatException">The file is malformed.</exception>
    public T Read() => ReadText() is { } text ? Parse(text) : Empty;

    /// <summary>Takes a damaged file for a missing one. A failure of the disk is still thrown.</summary>
    public bool TryRead(out T content, [NotNullWhen(false)] out Exception? damage)
    {
        try
        {
            (content, damage) = (Read(), null);
            return true;
        }
        catch (Exception failure) when (IsDamage(failure))
        {
            (content, damage) = (Empty, failure);
            return false;
        }
    }

    public T ReadOrEmpty() => TryRead(out var content, out _) ? content : Empty;

    public void Write(T content) => WriteText(Format(content));

    public void WriteUnsynced(T content) => WriteUnsynced(Encoding.UTF8.GetBytes(Format(content)));

    /// <summary>False when the disk is full; the old file stays then.</summary>
    public bool TryWrite(T content)
    {
        try
        {
            Write(content);
            return true;
        }
        catch (DiskException failure) when (failure.IsOutOfSpace)
        {
            return false;
        }
    }

    protected abstract T Parse(string text);

    protected abstract string Format(T content);
}
