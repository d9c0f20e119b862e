using System.Text.RegularExpressions;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Raft.Log;
using FastLog.Security.Properties;
using FastLog.Storage;

namespace FastLog.Cluster.Node;

/// <summary>
/// Erases the log directory of a single node that has no topics and no settings, so that it can be formatted for a
/// cluster. The Debian package starts such a node when it is installed. In doubt, a directory is kept.
/// </summary>
internal static partial class EmptyNode
{
    private const string LockName = ".lock";
    private const string IdentityName = "meta.properties";
    private const string LostAndFound = "lost+found";

    private static readonly string[] OwnFolders = [MetadataLog.Partition.ToString(), LogDirectory.JournalGuardName];

    /// <summary>Refuses a formatted directory that must not be erased.</summary>
    /// <param name="path">The directory.</param>
    /// <param name="files">The disk.</param>
    /// <param name="mayRun">Whether its node may still run, and have the end of its metadata log in memory.</param>
    /// <exception cref="IOException">It must not.</exception>
    public static void Check(string path, IFileSystem files, bool mayRun)
    {
        using var held = mayRun || !files.FileExists(Path.Combine(path, LockName)) ? null : Lock(path, files);
        Refuse(path, files, mayRun);
    }

    /// <summary>Refuses an unformatted directory with more in it than a new disk or an interrupted run has.</summary>
    /// <exception cref="IOException">It has more.</exception>
    public static void CheckUnformatted(string path, IFileSystem files)
    {
        var foreign = files.ListFiles(path).Where(name => !OwnFile().IsMatch(name))
            .Except([LockName, $"{IdentityName}.tmp"])
            .Concat(ForeignFolders(path, files));
        if (foreign.FirstOrDefault() is { } entry)
        {
            throw new IOException(
                $"{path} is not a log directory, and was left as it is because it holds other data, such as "
                + $"{Quoted.Plain(entry)}. Move that away, or choose an empty or a new directory");
        }
    }

    /// <summary>Deletes the files that a node writes. Any others stay.</summary>
    /// <exception cref="IOException">Its node has started or got a topic since the check, or the disk fails.
    /// </exception>
    public static void Erase(string path, IFileSystem files)
    {
        using var held = Lock(path, files);
        Refuse(path, files, mayRun: false);

        // The identity goes last, so that an interrupted run can be repeated.
        foreach (var name in files.ListFiles(path).Where(name => OwnFile().IsMatch(name)))
        {
            files.DeleteFile(Path.Combine(path, name));
        }

        files.SyncDirectory(path);
        Array.ForEach(OwnFolders, name => files.DeleteDirectory(Path.Combine(path, name)));
        files.DeleteFile(Path.Combine(path, LockName));
        files.SyncDirectory(path);
        files.DeleteFile(Path.Combine(path, IdentityName));
        files.SyncDirectory(path);
    }

    private static IDisposable Lock(string path, IFileSystem files) =>
        files.TryLock(Path.Combine(path, LockName))
        ?? throw new IOException($"{path} is in use: stop the node that runs on it");

    private static void Refuse(string path, IFileSystem files, bool mayRun)
    {
        FormatFile.Check(files, path);
        if (FindReason(path, files, mayRun) is { } reason)
        {
            throw new IOException(
                $"{path} belongs to another cluster, and was left as it is because {reason}. If you no longer need "
                + "it, stop its node and move its contents away yourself");
        }
    }

    // The folders do not tell it all: a controller knows of topics whose partitions are on other nodes.
    private static string? FindReason(string path, IFileSystem files, bool mayRun)
    {
        var (values, voterIds, isComplete) = DamagedLog.Peek(path, files);
        var records = values.Select(MetadataCodec.Decode).ToList();
        var nodeIds = records.OfType<RegisterBrokerRecord>().Select(broker => broker.BrokerId).Concat(voterIds);
        var folder = ForeignFolders(path, files).FirstOrDefault();
        return records.OfType<TopicRecord>().FirstOrDefault() is { } topic
                ? $"it has topics, such as {Quoted.Plain(topic.Name)}"
            : folder is not null ? $"it may have topics: it holds the folder {Quoted.Plain(folder)}"
            : nodeIds.Distinct().Count() > 1 ? "that cluster has other nodes"
            : records.Select(SettingIn).OfType<string>().FirstOrDefault() is { } setting ? $"it has {setting}"
            : !isComplete && !mayRun ? "a part of its metadata log cannot be read"
            : null;
    }

    private static IEnumerable<string> ForeignFolders(string path, IFileSystem files) =>
        files.ListDirectories(path).Except([.. OwnFolders, LostAndFound]);

    private static string? SettingIn(IMetadataRecord record) => record switch
    {
        UserScramCredentialRecord user => $"users, such as {Quoted.Plain(user.Name)}",
        AccessControlEntryRecord => "ACLs",
        ClientQuotaRecord => "quotas",
        DelegationTokenRecord => "delegation tokens",
        MirrorRecord mirror => $"mirrors, such as {Quoted.Plain(mirror.Name)}",

        // A controller stores this default for all brokers by itself.
        ConfigRecord { ResourceName: "", Name: "min.insync.replicas", IsChosen: false } => null,
        ConfigRecord config => $"dynamic configs, such as {Quoted.Plain(config.Name)}",
        _ => null,
    };

    // The names in FILES.md of FastLog.Storage.
    [GeneratedRegex(
        @"\A([a-z-]+-checkpoint(\.copy|\.lost)?|bootstrap\.checkpoint|\.kafka_cleanshutdown|commit-journal|disk-probe"
        + @"|space-reserve|fastlog-(format|quorum-promises|disk-limit|append-times|topic-use))(\.tmp)?\z")]
    private static partial Regex OwnFile();
}
