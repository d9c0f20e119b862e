using System.Globalization;

namespace FastLog.Storage;

/// <summary>
/// fastlog-format: the version of what FastLog keeps in a log directory beyond Kafka's files. It is a file of its own
/// because Kafka ignores plain files there, but rewrites meta.properties without the keys it does not know.
/// <para>A release that would misread the commit journal must refuse the directory. So the file has version 2 while it
/// names a journal that lies elsewhere, and version 3 while the journal may hold rounds that were in flight together.
/// </para>
/// </summary>
public static class FormatFile
{
    /// <summary>The version that this release leaves at a clean stop.</summary>
    public const int CurrentVersion = 1;

    private const string Name = "fastlog-format";
    private const string Key = "version=";
    private const string JournalKey = "journal=";
    private const int JournalVersion = 2;
    private const int OverlapVersion = 3;

    /// <summary>Checks that this release can read a directory. One without the file has version 1.</summary>
    /// <returns>The directory's version.</returns>
    /// <exception cref="LogDirectoryException">A newer release wrote it.</exception>
    /// <exception cref="CheckpointFormatException">The file names no version.</exception>
    public static int Check(IFileSystem files, string directory)
    {
        var path = Path.Combine(directory, Name);
        if (new CheckedText(files, path).Read() is not { } text)
        {
            return CurrentVersion;
        }

        if (!int.TryParse(ValueOf(Key, text), CultureInfo.InvariantCulture, out var version) || version < 1)
        {
            throw new CheckpointFormatException(
                path, "the file is empty or damaged. Delete it if no newer release of FastLog has used the directory");
        }

        if (version > OverlapVersion)
        {
            throw new LogDirectoryException(
                directory,
                $"has data format {version}, and this release of FastLog reads formats up to {OverlapVersion}; "
                + "install the newer release again, or restore a backup from before the upgrade");
        }

        return version;
    }

    /// <summary>Writes the file where it, or its checksum, is missing. The caller holds the directory's lock.</summary>
    /// <exception cref="DiskException">The disk is full or has failed.</exception>
    public static void WriteIfMissing(IFileSystem files, string directory)
    {
        var file = new CheckedText(files, Path.Combine(directory, Name));
        file.Refresh();
        if (!file.Exists)
        {
            file.Write($"{Key}{CurrentVersion}\n");
        }
    }

    /// <summary>The path of a commit journal outside the directory; null when there is none.</summary>
    internal static string? ReadJournal(IFileSystem files, string directory) =>
        ValueOf(JournalKey, ReadUnlessDamaged(files, directory) ?? "");

    /// <summary>Notes where the commit journal lies, and whether it may hold records.</summary>
    internal static void WriteJournal(IFileSystem files, string directory, string? journal)
    {
        var version = new JournalGuard(files, directory).Exists ? OverlapVersion
            : journal is null ? CurrentVersion
            : JournalVersion;
        var text = ReadUnlessDamaged(files, directory) ?? $"{Key}{CurrentVersion}";
        if (ValueOf(Key, text) != $"{version}" || ValueOf(JournalKey, text) != journal)
        {
            new CheckedText(files, Path.Combine(directory, Name))
                .Write($"{Key}{version}\n" + (journal is null ? "" : $"{JournalKey}{journal}\n"));
        }
    }

    private static string? ReadUnlessDamaged(IFileSystem files, string directory)
    {
        try
        {
            return new CheckedText(files, Path.Combine(directory, Name)).Read();
        }
        catch (Exception failure) when (SideFile.IsDamage(failure))
        {
            // The guard still tells that a journal is missing.
            return "";
        }
    }

    // Later versions may add lines.
    private static string? ValueOf(string key, string text) => text.Split('\n', StringSplitOptions.TrimEntries)
        .FirstOrDefault(line => line.StartsWith(key, StringComparison.Ordinal))?[key.Length..];
}
