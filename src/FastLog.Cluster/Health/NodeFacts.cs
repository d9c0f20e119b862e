using FastLog.Cluster.Failover;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Records;
using FastLog.Replication.Partitions;
using FastLog.Replication.Repair;
using FastLog.Storage;

namespace FastLog.Cluster.Health;

/// <summary>File descriptors of the process.</summary>
/// <param name="Open">How many are open.</param>
/// <param name="Max">How many may be.</param>
public readonly record struct FileDescriptors(int Open, int Max);

/// <summary>What a node's health is judged by.</summary>
/// <param name="NodeId">Its node.id.</param>
/// <param name="ControllerId">The active controller as this node knows it; negative for none.</param>
/// <param name="Directories">Its log directories.</param>
/// <param name="Descriptors">Its file descriptors.</param>
public sealed record NodeFacts(
    int NodeId, int ControllerId, IReadOnlyList<DirectoryHealth> Directories, FileDescriptors Descriptors)
{
    /// <summary>For how long the active controller has not answered.</summary>
    public long ControllerSilenceMs { get; init; }

    /// <summary>Whether the node has the broker role.</summary>
    public bool IsBroker { get; init; }

    /// <summary>The broker's registration, or null.</summary>
    public BrokerImage? Registration { get; init; }

    /// <summary>Partitions with a replica here that have no leader.</summary>
    public IReadOnlyList<TopicPartition> Leaderless { get; init; } = [];

    /// <summary>Partitions whose replica here is not in sync, unless a reassignment is still adding it.</summary>
    public IReadOnlyList<TopicPartition> OutOfSync { get; init; } = [];

    /// <summary>Replicas here that are damaged, refuse their leader, or have none.</summary>
    public IReadOnlyList<TroubledReplica> Troubled { get; init; } = [];

    /// <summary>What its coordinators cannot load, and why.</summary>
    public IReadOnlyList<string> CoordinatorProblems { get; init; } = [];

    /// <summary>Why this node has stepped back.</summary>
    public IReadOnlyList<Ailment> Ailments { get; init; } = [];

    /// <summary>Offsets that are wrong in replicas here which are served.</summary>
    public IReadOnlyList<DamageFact> Damage { get; init; } = [];

    /// <summary>How its work with the object store goes; null without one.</summary>
    public UploadFacts? Uploads { get; init; }

    /// <summary>The voters of the quorum whose heartbeats do not arrive.</summary>
    internal IReadOnlyList<int> MissedVoters { get; init; } = [];

    /// <summary>The issuers of tokens whose keys it lacks or cannot refresh, and why.</summary>
    internal IReadOnlyList<HealthCheck> KeyProblems { get; init; } = [];

    /// <summary>Its stored configs that are not in force.</summary>
    internal IReadOnlyList<HealthCheck> ConfigProblems { get; init; } = [];

    /// <summary>What hinders the Iceberg tables that it writes.</summary>
    internal IReadOnlyList<HealthCheck> TableProblems { get; init; } = [];

    /// <summary>What clients fill its heap with.</summary>
    internal IReadOnlyList<HealthCheck> MemoryProblems { get; init; } = [];

    /// <summary>The writes that it has lately refused for good.</summary>
    internal IReadOnlyList<HealthCheck> RefusedWrites { get; init; } = [];

    /// <summary>Its queues that do not move.</summary>
    internal IReadOnlyList<Stall> Stalls { get; init; } = [];

    /// <summary>Its disks whose commits keep queueing.</summary>
    internal IReadOnlyList<HealthCheck> SaturatedDisks { get; init; } = [];

    /// <summary>Its backlogs that keep growing.</summary>
    internal IReadOnlyList<HealthCheck> Backlogs { get; init; } = [];

    /// <summary>The volume of its journals; null when they lie in the log directories.</summary>
    internal JournalHealth? Journal { get; init; }

    /// <summary>For each log directory, how many percent more it could take with a journal volume.</summary>
    internal IReadOnlyList<(string Path, int Percent)> JournalGains { get; init; } = [];

    /// <summary>Reads them from a running node. No other node is asked, and no disk.</summary>
    public static NodeFacts Read(ClusterNode node) => Read(node, ReadDescriptors());

    /// <summary>The same for a node that does not own the descriptors of this process.</summary>
    internal static NodeFacts Read(ClusterNode node, FileDescriptors descriptors)
    {
        var contact = NodeContact.Of(node);
        var facts = new NodeFacts(node.NodeId, contact.ControllerId, ReadDirectories(node), descriptors)
        {
            IsBroker = node.Config.IsBroker,
            Ailments = [.. node.Ailments.Where(ailment => ailment.NodeId == node.NodeId)],
            ControllerSilenceMs = contact.ControllerSilenceMs,
            MissedVoters = [.. contact.MissedIds.Intersect(contact.VoterIds)],
            CoordinatorProblems = node.Coordinators.FindProblems(),
            KeyProblems = node.FindKeyProblems(),
            ConfigProblems = node.FindConfigProblems(),
            TableProblems = node.FindTableProblems(),
            MemoryProblems = node.FindMemoryProblems(),
            RefusedWrites = node.FindRefusedWrites(),
            Uploads = UploadFacts.Read(node),
            Journal = JournalHealth.Read(node),
            Stalls = node.Progress.Stalls,
            SaturatedDisks = SaturationCheck.Of(node),
            Backlogs = [.. BacklogCheck.Of(node)],
            JournalGains =
                [.. node.AllDirectories.Select(one => (one.DirectoryPath, JournalAdvice.GainPercentOf(one)))],
        };
        return facts.WithReplicas(node.Image, node.Replicas, node.Scrubber);
    }

    /// <summary>Adds all that a broker knows of its replicas.</summary>
    private NodeFacts WithReplicas(MetadataImage image, ReplicaRegistry replicas, Scrubber? scrubber)
    {
        List<TopicPartition> leaderless = [], outOfSync = [];
        foreach (var (topic, index, partition) in image.AllPartitions())
        {
            if (!partition.HasReplica(NodeId))
            {
                continue;
            }

            if (partition.Leader == PartitionImage.NoLeader)
            {
                leaderless.Add(new TopicPartition(topic.Name, index));
            }
            else if (!partition.Isr.Contains(NodeId) && !partition.AddingReplicas.Contains(NodeId))
            {
                outOfSync.Add(new TopicPartition(topic.Name, index));
            }
        }

        return this with
        {
            Registration = image.FindBroker(NodeId),
            Leaderless = leaderless,
            OutOfSync = outOfSync,
            Troubled = TroubledReplica.FindAll(NodeId, image, replicas),
            Damage = [.. scrubber?.Reports.Select(report => DamageFact.Of(NodeId, report)) ?? []],
        };
    }

    /// <summary>All directories of a node: the one with the metadata, and those that could not be opened too.</summary>
    internal static List<DirectoryHealth> ReadDirectories(ClusterNode node)
    {
        var opened = node.AllDirectories;
        var configured = node.Config.IsBroker ? node.LogDirectoryPaths : [];
        return
        [
            .. node.Progress.Surveys.Select(ReadDirectory),
            .. configured.Except(opened.Select(directory => directory.DirectoryPath))
                .Select(path => new DirectoryHealth(path, Online: false)),
        ];
    }

    private static DirectoryHealth ReadDirectory(DirectorySurvey survey)
    {
        var directory = survey.Directory;
        var health = new DirectoryHealth(directory.DirectoryPath, Online: !directory.IsOffline);
        return health.Online && directory.Space.LastMeasured is { } space
            ? health with
            {
                TotalBytes = space.TotalBytes,
                FreeBytes = space.UsableBytes,
                StrayBytes = survey.StrayBytes,
            }
            : health;
    }

    private static FileDescriptors ReadDescriptors()
    {
        var max = OpenFilesLimit.OfProcess();
        try
        {
            var open = LinuxCalls.AreUsed ? Directory.EnumerateFileSystemEntries("/proc/self/fd").Count() : 0;
            return new FileDescriptors(open, max);
        }
        catch (IOException)
        {
            // Counting them takes one more.
            return new FileDescriptors(max, max);
        }
    }
}
