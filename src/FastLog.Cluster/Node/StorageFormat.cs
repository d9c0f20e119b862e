using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Raft.Quorum;
using FastLog.Security.Authentication.Scram;

namespace FastLog.Cluster;

/// <summary>Who votes in the quorum that a directory is formatted for.</summary>
public enum InitialVoters
{
    /// <summary>Nothing is said of it: controller.quorum.voters tells, or the node is only a broker.</summary>
    Unsaid,

    /// <summary>This node alone.</summary>
    Standalone,

    /// <summary>Those that are listed.</summary>
    Listed,

    /// <summary>Those that the running quorum has; this node can be added to them.</summary>
    OfRunningQuorum,
}

/// <summary>A user whom a new cluster begins with.</summary>
/// <param name="Name">The name.</param>
/// <param name="Mechanism">The mechanism that the password is for.</param>
/// <param name="Credential">What is kept of the password.</param>
public sealed record ScramBootstrapUser(string Name, ScramMechanism Mechanism, ScramCredential Credential);

/// <summary>What the log directories of a node are formatted with.</summary>
public sealed record StorageFormat
{
    private const string VotersKey = "controller.quorum.voters";

    /// <summary>The node's configuration: its id, directories and listeners.</summary>
    public required BrokerConfig Config { get; init; }

    /// <summary>The cluster's id.</summary>
    public required string ClusterId { get; init; }

    /// <summary>Who votes.</summary>
    public InitialVoters Voters { get; init; }

    /// <summary>The voters with <see cref="InitialVoters.Listed"/>.</summary>
    public IReadOnlyList<InitialController> Controllers { get; init; } = [];

    /// <summary>The release whose features the cluster begins with, as 4.2-IV1; null for 4.0-IV3.</summary>
    public string? Release { get; init; }

    /// <summary>Levels of features that differ from the release's.</summary>
    public IReadOnlyDictionary<string, short> Features { get; init; } = new Dictionary<string, short>();

    /// <summary>The first users with passwords, so that nodes and operators can log in from the start.</summary>
    public IReadOnlyList<ScramBootstrapUser> ScramUsers { get; init; } = [];

    /// <summary>Whether directories that are formatted already are left as they are; without it they are a
    /// mistake.</summary>
    public bool IgnoresFormatted { get; init; }

    /// <summary>Whether a directory of another cluster is formatted anew if that cluster is a single node without
    /// topics or settings, such as the one that the Debian package starts. An unformatted directory must then hold no
    /// other data.</summary>
    public bool ReplacesEmpty { get; init; }

    /// <summary>Whether to only check, and change nothing. The node may still be running then.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>The directory with the metadata log.</summary>
    internal string MetadataDirectory => LogDirectories.FullPath(Config.MetadataLog.Directory);

    /// <summary>All directories, that of the metadata log first.</summary>
    internal IEnumerable<string> Directories =>
        Config.LogDirs.Select(LogDirectories.FullPath).Prepend(MetadataDirectory).Distinct();

    /// <summary>Whether the quorum's log says who votes, and not the configuration.</summary>
    private bool HasDynamicVoters => Config.Quorum.Voters.Count == 0 && Voters != InitialVoters.Unsaid;

    /// <summary>Refuses what contradicts the configuration or itself.</summary>
    /// <exception cref="ConfigException">It does.</exception>
    internal void Check()
    {
        var sayingVoters = Voters is InitialVoters.Standalone or InitialVoters.Listed;
        if (Config.Quorum.Voters.Count > 0 && sayingVoters)
        {
            throw new ConfigException(
                $"{VotersKey} defines a static quorum: replace it with controller.quorum.bootstrap.servers, or format "
                + "without initial controllers");
        }

        if (sayingVoters && (!Config.IsController || Config.AdvertisedControllerListeners.Count == 0))
        {
            throw new ConfigException(
                "controller.listener.names matches none of the listeners: a controller needs one so that other nodes "
                + "can reach it");
        }

        if (Config.IsController && Config.Quorum.Voters.Count == 0 && Voters == InitialVoters.Unsaid)
        {
            throw new ConfigException(
                $"{VotersKey} is not set on this controller, so specify one of --standalone, --initial-controllers or "
                + "--no-initial-controllers");
        }
    }

    /// <summary>The voters that the metadata log is to begin with; none where it does not say.</summary>
    /// <param name="newId">Gives the directory an id that this controller has alone.</param>
    /// <exception cref="ConfigException">Others could not reach this controller.</exception>
    internal VoterSet VotersOf(Func<Guid> newId)
    {
        var controllers = Controllers;
        if (Voters == InitialVoters.Standalone)
        {
            var listener = Config.AdvertisedControllerListeners[0];
            controllers = listener.Port > 0
                ? [new InitialController(Config.NodeId, listener.Host, listener.Port, newId())]
                : throw new ConfigException(
                    $"listeners: {listener} needs a fixed port, because other nodes are given its address");
        }

        return new VoterSet(controllers.Select(controller => new Voter(
            new ReplicaKey(controller.NodeId, controller.DirectoryId),
            [new QuorumEndPoint(Config.ControllerListenerName!, controller.Host, controller.Port)])));
    }

    /// <summary>The levels that the cluster begins with, kraft.version among them.</summary>
    /// <exception cref="ConfigException">One cannot be had.</exception>
    internal IReadOnlyDictionary<string, short> Levels()
    {
        if (Release is not null && Features.ContainsKey(FeatureLevels.MetadataVersion))
        {
            throw new ConfigException(
                $"{FeatureLevels.MetadataVersion} is given twice: by the release and as a feature");
        }

        var metadataVersion = Release is null
            ? Features.GetValueOrDefault(FeatureLevels.MetadataVersion, FeatureLevels.InitialMetadataVersion)
            : ReleaseVersion.Parse(Release);
        var levels = new Dictionary<string, short>(ReleaseVersion.DefaultFeatures(metadataVersion))
        {
            [FeatureLevels.KRaftVersion] = HasDynamicVoters ? (short)1 : (short)0,
        };
        foreach (var (name, level) in Features)
        {
            levels[name] = level;
        }

        CheckLevels(levels);
        return levels;
    }

    private void CheckLevels(Dictionary<string, short> levels)
    {
        foreach (var (name, level) in levels)
        {
            var known = FeatureLevels.Supported.FirstOrDefault(feature => feature.Name == name)
                ?? throw new ConfigException(
                    $"{name} is not a feature; the features are "
                    + string.Join(", ", FeatureLevels.Supported.Select(feature => feature.Name)));
            if (level < known.MinLevel || level > known.MaxLevel)
            {
                throw new ConfigException($"{name} has levels from {known.MinLevel} to {known.MaxLevel}, not {level}");
            }
        }

        if (levels[FeatureLevels.KRaftVersion] > 0 != HasDynamicVoters)
        {
            throw new ConfigException(HasDynamicVoters
                ? $"{FeatureLevels.KRaftVersion} 0 needs a static quorum; list the voters in {VotersKey}"
                : $"{FeatureLevels.KRaftVersion} 1 needs a dynamic quorum: remove {VotersKey} and specify the initial "
                    + "controllers");
        }

        if (levels[FeatureLevels.EligibleLeaderReplicasVersion] > 0
            && levels[FeatureLevels.MetadataVersion] < FeatureLevels.OldestEqualMetadataVersion)
        {
            throw new ConfigException(
                $"{FeatureLevels.EligibleLeaderReplicasVersion} 1 needs "
                + $"{ReleaseVersion.NameOf(FeatureLevels.OldestEqualMetadataVersion)} or newer");
        }

        if (ScramUsers.Count > 0
            && levels[FeatureLevels.MetadataVersion] < FeatureLevels.OldestMetadataVersionWithScram)
        {
            throw new ConfigException(
                $"SCRAM users need {ReleaseVersion.NameOf(FeatureLevels.OldestMetadataVersionWithScram)} or newer");
        }

        if (HasDynamicVoters
            && levels[FeatureLevels.MetadataVersion] < FeatureLevels.OldestMetadataVersionWithVoters)
        {
            throw new ConfigException(
                $"a dynamic quorum needs {ReleaseVersion.NameOf(FeatureLevels.OldestMetadataVersionWithVoters)} or "
                + "newer");
        }
    }
}
