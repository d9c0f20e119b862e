using System.Globalization;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>meta.properties: which cluster and node a log directory belongs to.</summary>
/// <param name="ClusterId">cluster.id as text.</param>
/// <param name="NodeId">node.id.</param>
/// <param name="DirectoryId">directory.id; empty when the file has none.</param>
public sealed record MetaProperties(string ClusterId, int NodeId, Guid DirectoryId)
{
    public const string Name = "meta.properties";

    /// <summary>Reads the file of a log directory; null when the directory was never formatted.</summary>
    /// <exception cref="CheckpointFormatException">The file is not one of version 1.</exception>
    public static MetaProperties? Read(IFileSystem files, string directory)
    {
        string path = Path.Combine(directory, Name);
        var text = new CheckedText(files, path).Read();
        if (text is null)
            return null;
        Dictionary<string, string> properties = [];
        foreach (string line in text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            int equals = line.IndexOf('=', StringComparison.Ordinal);
            if (!line.StartsWith('#') && equals > 0)
                properties[line[..equals].Trim()] = line[(equals + 1)..].Trim();
        }
        if (properties.Count == 0)
        {
            throw Damage(path, "the file is empty or damaged");
        }
        if (properties.GetValueOrDefault("version") != "1")
            throw Damage(path, "version must be 1");
        if (!properties.TryGetValue("cluster.id", out string? clusterId))
            throw Damage(path, "cluster.id is missing");
        if (!int.TryParse(properties.GetValueOrDefault("node.id"), NumberStyles.None, CultureInfo.InvariantCulture, out int nodeId))
            throw Damage(path, "node.id is missing or not a number");
        Guid directoryId = Guid.Empty;
        if (properties.TryGetValue("directory.id", out string? idText) && !UuidText.TryParse(idText, out directoryId))
            throw Damage(path, "directory.id is not a uuid");
        // Java writes a backslash before these signs, and an id in base64 ends with two of them.
        foreach (char sign in "=:#!")
            clusterId = clusterId.Replace($"\\{sign}", $"{sign}", StringComparison.Ordinal);
        return new MetaProperties(clusterId, nodeId, directoryId);
    }

    /// <summary>Writes the file of a log directory.</summary>
    public void Write(IFileSystem files, string directory) =>
        new CheckedText(files, Path.Combine(directory, Name)).Write(
            string.Create(
                CultureInfo.InvariantCulture,
                $"cluster.id={ClusterId}\ndirectory.id={UuidText.Format(DirectoryId)}\nnode.id={NodeId}\nversion=1\n"));

    /// <summary>Gives the file a checksum if it has none, and stores the repair of a flipped bit. The caller holds the
    /// directory's lock.</summary>
    public static void Refresh(IFileSystem files, string directory) =>
        new CheckedText(files, Path.Combine(directory, Name)).Refresh();

    private static CheckpointFormatException Damage(string path, string problem) => new(
        path,
        $"{problem}. Restore it from a copy, or write into it the lines version=1, "
        + "cluster.id=ID and node.id=NUMBER; if you remove it, the directory starts a new cluster");
}
