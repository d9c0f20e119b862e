using FastLog.Cluster.Node;
using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Raft.Log;
using FastLog.Raft.Quorum;
using FastLog.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Cluster.Recovery;

/// <summary>Lets the only controller go on with what is left of its metadata log. No partition is touched.</summary>
/// <param name="Lost">The parts of the log that cannot be read.</param>
/// <param name="TopicsCount">How many topics there are afterwards.</param>
/// <param name="Notes">What takes the place of the lost records, and what is left to the operator.</param>
/// <param name="KeptIn">The folder with the old files; null when nothing was changed.</param>
public sealed record MetadataRecovery(
    IReadOnlyList<string> Lost, int TopicsCount, IReadOnlyList<string> Notes, string? KeptIn)
{
    /// <summary>Plans the recovery of a stopped node, and carries it out if asked to.</summary>
    /// <exception cref="IOException">The node runs, has no metadata, or is not the only controller.</exception>
    public static async Task<MetadataRecovery> RunAsync(
        BrokerConfig config, IFileSystem files, TimeProvider time, bool executes)
    {
        ArgumentNullException.ThrowIfNull(config);
        ArgumentNullException.ThrowIfNull(time);
        var root = LogDirectories.FullPath(config.MetadataLog.Directory);
        if (MetaProperties.Read(files, root) is null)
        {
            throw new IOException($"{root} is not a log directory: give the arguments that the server is started with");
        }

        var directories = await LogDirectories
            .OpenAsync(config, files, time, NullLogger<LogDirectory>.Instance).ConfigureAwait(false);
        try
        {
            using var access = directories.Metadata.Disk.Borrow();
            var remains = new DamagedLog(directories.Metadata, files);
            var voters = FindVoters(config, remains, directories.Metadata.DirectoryId);
            var (image, notes) = Rebuild(config.NodeId, remains, directories, files);
            var values = MetadataCodec.Encode(ImageRecords.Of(image));
            var keptIn = executes ? remains.Replace(values, voters, time.GetUtcNow().ToUnixTimeMilliseconds()) : null;
            return new MetadataRecovery(remains.Losses, image.TopicsCount, notes, keptIn);
        }
        finally
        {
            await directories.CloseAsync().ConfigureAwait(false);
        }
    }

    private static VoterSet? FindVoters(BrokerConfig config, DamagedLog remains, Guid directoryId)
    {
        var ids = remains.VoterIds.Concat(config.Quorum.Voters.Select(voter => voter.NodeId));
        if (!config.IsController || ids.Any(id => id != config.NodeId))
        {
            throw new IOException(
                $"node {config.NodeId} is not the only controller: start it while the other controllers run, and it "
                + "fetches the metadata log from them");
        }

        return remains.Voters is not null || config.Quorum.IsOfOne || config.Quorum.Voters.Count > 0
            ? remains.Voters
            : new StorageFormat { Config = config, ClusterId = "", Voters = InitialVoters.Standalone }
                .VotersOf(() => directoryId);
    }

    private static (MetadataImage Image, List<string> Notes) Rebuild(
        int nodeId, DamagedLog remains, LogDirectories directories, IFileSystem files)
    {
        var recovered = new RecoveredImage(directories.ClusterId, nodeId);
        recovered.Replay(
            remains.Values.Select(MetadataCodec.Decode),
            MetadataQuorums.ReadBootstrap(directories, files, NullLoggerFactory.Instance));
        var found = directories.Opened.SelectMany(directory => FoundPartition.In(directory, files)).ToList();
        var isAlone = directories.Opened.Count > 0
            && recovered.Image.Brokers.ToArray().All(broker => broker.Id == nodeId);
        if (isAlone)
        {
            recovered.Adopt(found);
        }

        recovered.SkipUsedIds(remains.LostCountMax, found);
        if (remains.Losses.Count + recovered.Notes.Count == 0)
        {
            return (recovered.Image, []);
        }

        recovered.TurnOffRetention();

        // A node may only seem to be alone, because the registrations of the others are lost.
        List<string> notes =
        [
            .. recovered.Notes,
            "changes to configs, ACLs, users and quotas in the lost metadata records are undone: "
            + "check them after the recovery",
            $"{(isAlone ? "if there are other brokers, each" : "each broker")} has a copy of the log: stop them all, "
            + $"and put the longest {MetadataLog.Partition} in place of this node's before you use --execute. "
            + "Topics that stay unknown are kept in -stray folders",
        ];
        return (recovered.Image, notes);
    }
}
