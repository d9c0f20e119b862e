namespace FastLog.Configs.Variables;

/// <summary>Where the containers of Kafka's images have files and volumes mounted.</summary>
/// <param name="root">What stands for /.</param>
/// <param name="bitnamiMount">KAFKA_MOUNTED_CONF_DIR, or null.</param>
internal sealed class ImagePaths(string root, string? bitnamiMount)
{
    /// <summary>Where FastLog's image keeps its data.</summary>
    public const string OwnData = "/var/lib/fastlog/data";

    // Each with the directories at which people mount a volume for it.
    private static readonly string[][] DataDirectories =
    [
        ["/var/lib/kafka/data", "/var/lib/kafka"],
        ["/bitnami/kafka/data", "/bitnami/kafka", "/bitnami"],
    ];

    /// <summary>Where Bitnami's image expects its configuration and certificates.</summary>
    public string BitnamiConfig => bitnamiMount ?? Below("/bitnami/kafka/config");

    /// <summary>Whether a file is there. <see cref="File.Exists"/> also says no where it may not look, and the broker
    /// would start without what the file protects.</summary>
    /// <param name="path">The file.</param>
    /// <param name="shown">What messages call it.</param>
    /// <exception cref="ConfigException">It is a directory, or its directory cannot be searched.</exception>
    public static bool HasFile(string path, string shown)
    {
        try
        {
            return File.GetAttributes(path).HasFlag(FileAttributes.Directory)
                ? throw new ConfigException(
                    $"{shown}: is a directory (expected a file; Docker makes a directory when the source of a bind "
                    + "mount does not exist)")
                : true;
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return File.Exists(Path.GetDirectoryName(path))
                ? throw new ConfigException($"{shown}: its parent path is mounted as a file, and is not a directory")
                : false;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The text of the exception has the path, which may be a misplaced password.
            throw new ConfigException(
                $"{shown}: cannot be looked up (check that the broker's user may open its directory)");
        }
    }

    /// <summary>A file with a key store or a password, in the images of Apache and Confluent.</summary>
    public string SecretOf(string name) => Path.Combine(Below("/etc/kafka/secrets"), name);

    /// <summary>A file in one of the directories for configuration; null when none has it.</summary>
    /// <exception cref="ConfigException">One of them cannot be searched.</exception>
    public string? FindMounted(string name)
    {
        if (bitnamiMount is not null && !Directory.Exists(bitnamiMount))
        {
            throw new ConfigException(
                $"KAFKA_MOUNTED_CONF_DIR: {Quoted.Plain(bitnamiMount)} is not a directory that the broker can open "
                + "(mount it, or remove the variable)");
        }

        return new[] { Below("/mnt/shared/config"), BitnamiConfig, Below("/opt/bitnami/kafka/config") }
            .Select(directory => Path.Combine(directory, name))
            .FirstOrDefault(path => HasFile(path, Quoted.Plain(path)));
    }

    /// <summary>Another image's data directory that has a volume; null when none has, or FastLog's own is in
    /// use.</summary>
    public string? FindDataVolume()
    {
        var table = Below("/proc/self/mountinfo");
        if (!File.Exists(table))
        {
            return null;
        }

        var mounts = File.ReadLines(table).Select(line => line.Split(' ').ElementAtOrDefault(4)).ToHashSet();
        return Array.Find(DataDirectories, paths => paths.Any(mounts.Contains)) is { } found && !MayHaveOwnData()
            ? Below(found[0])
            : null;
    }

    private bool MayHaveOwnData()
    {
        try
        {
            _ = File.GetAttributes(Below($"{OwnData}/meta.properties"));
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The image closes its own directory to the users of other images. A disk that fails is reported where the
            // directory is opened, and no reason to begin a new cluster elsewhere.
            return e is not (FileNotFoundException or DirectoryNotFoundException or UnauthorizedAccessException);
        }
    }

    private string Below(string path) => Path.Combine(root, path[1..]);
}
