using System.Text.Json;
using System.Text.Json.Serialization;

namespace FastLog.Server.Commands.Init;

/// <summary>
/// The folder of <c>cluster init</c>. A run writes all its files into a hidden subfolder first, and then moves them
/// into place. It replaces no file but <c>cluster.json</c>, in which the folder remembers the cluster.
/// </summary>
/// <param name="path">The folder's full path.</param>
internal sealed partial class ClusterFolder(string path)
{
    private const string StateName = "cluster.json";
    private const string LockName = ".lock";
    private const string UnfinishedName = ".unfinished";
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private string StatePath => Path.Combine(path, StateName);

    /// <summary>Refuses a folder that has files already.</summary>
    /// <exception cref="IOException">It has.</exception>
    public void CheckEmpty()
    {
        if (File.Exists(StatePath))
        {
            throw new IOException(
                $"{path} has a cluster already. Use --add for a further node or --renew for new certificates, or "
                + "choose another folder");
        }

        if (File.Exists(path) || (Directory.Exists(path) && Names().Except([LockName, UnfinishedName]).Any()))
        {
            throw new IOException($"{path} is not an empty folder; choose a new one");
        }
    }

    /// <summary>Keeps other runs out until it is disposed, because two would give out the same node id.</summary>
    /// <param name="isNew">Whether to create the folder, and close it to other users.</param>
    /// <exception cref="IOException">It has no cluster although it is not new, or another run has it.</exception>
    public IDisposable Lock(bool isNew)
    {
        if (isNew)
        {
            CreatePrivate(path);
        }
        else if (!File.Exists(StatePath))
        {
            throw new IOException($"{path} has no {StateName}: give the folder that 'fastlog cluster init' wrote");
        }

        var options = new FileStreamOptions
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.Write,
            Share = FileShare.None,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return new FileStream(Path.Combine(path, LockName), options);
    }

    /// <summary>What the folder remembers.</summary>
    /// <exception cref="InvalidDataException">The file is damaged, or of a newer release.</exception>
    public PlannedCluster ReadCluster()
    {
        try
        {
            var text = Read(StateName);
            var format = JsonSerializer.Deserialize(text, StateJson.Default.Versioned)?.Format;
            if (format != PlannedCluster.CurrentFormat)
            {
                throw new InvalidDataException(
                    $"{StatePath} has format {format}, and this release reads format {PlannedCluster.CurrentFormat}: "
                    + "use the release that wrote it, or a newer one");
            }

            var cluster = JsonSerializer.Deserialize(text, StateJson.Default.PlannedCluster)!;
            cluster.Check();
            return cluster;
        }
        catch (Exception e) when (e is JsonException or FormatException)
        {
            throw new InvalidDataException($"{StatePath} is damaged: {e.Message}", e);
        }
    }

    /// <summary>A file that an earlier run wrote.</summary>
    /// <exception cref="IOException">It is gone.</exception>
    public string Read(string name)
    {
        var file = Path.Combine(path, name);
        return File.Exists(file)
            ? File.ReadAllText(file)
            : throw new IOException($"{file} is missing, and this step needs it: put it back from your backup");
    }

    /// <summary>The subfolder for a later run, such as <c>2-add/</c>. Its number shows the order of the runs.</summary>
    public string NextPrefix(string action) =>
        $"{Names().Select(name => int.TryParse(name.Split('-')[0], out var n) ? n : 1).Max() + 1}-{action}/";

    /// <summary>Writes all of the files or none.</summary>
    /// <exception cref="IOException">The disk fails, or one exists.</exception>
    public void Write(IReadOnlyDictionary<string, string> files, PlannedCluster cluster)
    {
        var unfinished = Path.Combine(path, UnfinishedName);
        List<string> moved = [];
        try
        {
            Delete(unfinished);
            var state = JsonSerializer.Serialize(cluster, StateJson.Default.PlannedCluster) + "\n";
            foreach (var (name, text) in files.Append(new(StateName, state)))
            {
                // One level at a time, because only the last level of a path would get the mode.
                var folder = name.Split('/')[..^1].Aggregate(
                    CreatePrivate(unfinished), (parent, child) => CreatePrivate(Path.Combine(parent, child)));
                SecretFile.Write(Path.Combine(folder, Path.GetFileName(name)), text);
            }

            foreach (var name in files.Keys.Select(name => name.Split('/')[0]).Distinct())
            {
                Directory.Move(Path.Combine(unfinished, name), Path.Combine(path, name));
                moved.Add(Path.Combine(path, name));
            }

            File.Move(Path.Combine(unfinished, StateName), StatePath, overwrite: true);
            moved.Clear();
        }
        finally
        {
            moved.ForEach(Delete);
            Delete(unfinished);
        }
    }

    private static string CreatePrivate(string folder)
    {
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(folder);
        }
        else
        {
            Directory.CreateDirectory(folder, Private).UnixFileMode = Private;
        }

        return folder;
    }

    private static void Delete(string entry)
    {
        if (Directory.Exists(entry))
        {
            Directory.Delete(entry, recursive: true);
        }
        else
        {
            File.Delete(entry);
        }
    }

    private IEnumerable<string> Names() =>
        Directory.EnumerateFileSystemEntries(path).Select(entry => Path.GetFileName(entry));

    private sealed record Versioned(int Format);

    [JsonSourceGenerationOptions(
        JsonSerializerDefaults.Web,
        WriteIndented = true,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        GenerationMode = JsonSourceGenerationMode.Metadata)]
    [JsonSerializable(typeof(Versioned))]
    [JsonSerializable(typeof(PlannedCluster))]
    private sealed partial class StateJson : JsonSerializerContext;
}
