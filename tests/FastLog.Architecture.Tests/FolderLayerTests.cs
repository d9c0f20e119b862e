using FastLog.Architecture.Tests.Compiled;

namespace FastLog.Architecture.Tests;

/// <summary>
/// Inside of these projects the arrows lead one way too: a folder uses the types of its own layer and of those before
/// it. The top folder of a project is ".".
/// </summary>
[Collection(nameof(Product))]
public sealed class FolderLayerTests
{
    private const string Storage = "Values Disk Disk/Portable < Epochs Producers Transactions"
        + " < Checkpoints Gathering Resources Segments < Compaction < Recovery < Parts"
        + " < Repair Uploads Flushing < Logs < Inspection < Cleaning Directories";

    private const string Metadata = ". < Images < Configs Credentials < Control";

    private const string Replication =
        "Rules < Context < Partitions < Following < Hosting < Mirroring Tiering < Repair < .";

    private const string Cluster = "Balancing Events Node/Lifecycle Node/Network < Failover < Health Node Recovery"
        + " < Capacity < . < KafkaNames";

    private const string Broker = "Loggers Memory < Requests Authentication Authorization Quotas Racks Trouble Usage"
        + " < Changes Forwarding < Topics Delayed FetchSessions < Configs Fetching Replicas Telemetry < Coordinators"
        + " < Schemas < Groups Shares Lag History < Producers Transactions < Streams"
        + " < Listeners KafkaNames Mirrors Nodes Proxying < .";

    // The only files that may use higher layers, each with the folders that it needs.
    private static readonly Dictionary<string, string[]> Exceptions = new()
    {
        // A connection keeps the state of the features that serve it.
        ["ConnectionState.cs"] = ["Delayed", "Producers"],
        ["RequestDispatcher.cs"] = ["Producers"],

        // It counts what a fetch has read.
        ["TopicTraffic.cs"] = ["Delayed", "FetchSessions"],

        // It makes the coordinators, whose handlers find them through it.
        ["CoordinatorHost.cs"] = ["Groups", "Producers", "Shares", "Transactions"],

        // It needs the version from which a produce names topics by id.
        ["ProduceRefusals.cs"] = ["Producers"],

        // The table of APIs has their rights.
        ["ApiRights.cs"] = ["Listeners"],

        // A change of a listener's settings is tried on that listener.
        ["BrokerConfigGate.cs"] = ["Listeners"],

        // It writes rates as the report on capacity does.
        ["BacklogCheck.cs"] = ["Capacity"],
    };

    [Theory]
    [InlineData("FastLog.Cluster", Cluster)]
    [InlineData("FastLog.Broker", Broker)]
    [InlineData("FastLog.Storage", Storage)]
    [InlineData("FastLog.Metadata", Metadata)]
    [InlineData("FastLog.Replication", Replication)]
    public void A_folder_uses_none_above_it(string project, string layers) =>
        Findings.AssertNone(UpwardUses(Product.Project(project), layers));

    [Theory]
    [InlineData("Mirroring < Tiering")]
    [InlineData("Tiering < Mirroring")]
    public void Mirroring_and_tiering_do_not_use_each_other(string order) => Findings.AssertNone(
        UpwardUses(Product.Project("FastLog.Replication"), Replication.Replace("Mirroring Tiering", order)));

    [Fact]
    public void A_use_of_a_higher_layer_is_found() => Assert.Contains(
        "src/FastLog.Metadata/Control/Controller.cs uses MetadataImage of Images",
        UpwardUses(Product.Project("FastLog.Metadata"), ". < Control < Configs Credentials Images"));

    private static IEnumerable<string> UpwardUses(CompiledProject project, string layers)
    {
        var layerOf = layers.Split(" < ")
            .SelectMany((layer, index) => layer.Split(' ').Select(folder => (folder, index)))
            .ToDictionary();
        var folderOf = project.Files.ToDictionary(
            file => file,
            file => Path.GetRelativePath(project.Folder, Path.GetDirectoryName(file.Path)!).Replace('\\', '/'));
        Assert.Equal(layerOf.Keys.Order(), folderOf.Values.Distinct().Order());

        // A type whose file is unknown would escape the test. Only those that the compiler makes have none.
        Assert.DoesNotContain(project.Module.Types, type =>
            type.Namespace.StartsWith("FastLog", StringComparison.Ordinal) && project.FileOf(type) is null);

        // A feature's list of APIs lies beside its handlers, but is a part of the listeners' table.
        string FolderOfUser(SourceFile file) =>
            project.Name == "FastLog.Broker" && file.Name.EndsWith("Apis.cs", StringComparison.Ordinal)
                ? "Listeners"
                : folderOf[file];

        return
            from use in project.Uses
            let declaring = project.FileOf(use.Target)
            where use.File is not null && declaring is not null
            where layerOf[folderOf[declaring]] > layerOf[FolderOfUser(use.File!)]
            where !Exceptions.GetValueOrDefault(use.File!.Name, []).Contains(folderOf[declaring])
            select $"{Repository.Relative(use.File!.Path)} uses {use.TargetType.Name} of {folderOf[declaring]}";
    }
}
