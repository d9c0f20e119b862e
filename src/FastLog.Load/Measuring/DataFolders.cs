namespace FastLog.Load.Measuring;

/// <summary>Finds where a broker on this machine keeps its data.</summary>
internal static class DataFolders
{
    private const string LockName = "/.lock";

    /// <summary>The folders in which it holds a <c>.lock</c> open, as FastLog and Kafka do in each log directory, or
    /// else its working directory. None when the process cannot be looked at.</summary>
    public static IReadOnlyList<string> Of(int pid)
    {
        try
        {
            // Through its own root, which is another one in a container.
            var locked = new DirectoryInfo($"/proc/{pid}/fd").EnumerateFiles()
                .Select(descriptor => descriptor.LinkTarget ?? "")
                .Where(path => path.EndsWith(LockName, StringComparison.Ordinal))
                .Select(path => $"/proc/{pid}/root{path[..^LockName.Length]}");
            return [.. locked.DefaultIfEmpty($"/proc/{pid}/cwd")];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
