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
        + " < Repair Uploads Flushing < Logs < Inspection < Cleaning Directories < .";

    private const string Metadata = ". < Images < Configs Credentials < Control";

    private const string Replication =
        "Rules < Context < Partitions < Following < Hosting < Mirroring Tiering < Repair < .";

    [Theory]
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

        return
            from use in project.Uses
            let declaring = project.FileOf(use.Target)
            where use.File is not null && declaring is not null
            where layerOf[folderOf[declaring]] > layerOf[folderOf[use.File!]]
            select $"{Repository.Relative(use.File!.Path)} uses {use.TargetType.Name} of {folderOf[declaring]}";
    }
}
