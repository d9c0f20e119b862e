namespace FastLog.Server.Commands.Bench;

/// <summary>A new folder inside the one that the user named. Disposing deletes only what was created for it.</summary>
internal sealed class BenchFolder : IDisposable
{
    private readonly List<string> _newParents = [];

    private BenchFolder(string parent)
    {
        FullName = Path.GetFullPath(Path.Combine(parent, $"fastlog-bench-{Random.Shared.NextInt64():x16}"));
        for (var at = Path.GetDirectoryName(FullName)!; !Path.Exists(at); at = Path.GetDirectoryName(at)!)
        {
            _newParents.Add(at);
        }
    }

    public string FullName { get; }

    /// <exception cref="IOException">The folder cannot be created.</exception>
    public static BenchFolder Create(string parent)
    {
        var folder = new BenchFolder(parent);
        try
        {
            Directory.CreateDirectory(folder.FullName);
            return folder;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            folder.Dispose();
            var cause = File.Exists(parent) ? "it is a file" : e.Message;
            throw new IOException($"cannot use --dir {parent}: {cause}", e);
        }
    }

    public void Dispose()
    {
        if (Directory.Exists(FullName))
        {
            Directory.Delete(FullName, recursive: true);
        }

        foreach (var parent in _newParents)
        {
            if (Directory.Exists(parent) && !Directory.EnumerateFileSystemEntries(parent).Any())
            {
                Directory.Delete(parent);
            }
        }
    }
}
