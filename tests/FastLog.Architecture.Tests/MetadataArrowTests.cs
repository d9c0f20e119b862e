namespace FastLog.Architecture.Tests;

/// <summary>
/// Inside of FastLog.Metadata the arrows lead one way too: the controller decides on images, and whoever only reads
/// images needs no controller. <see cref="FolderLayerTests"/> checks the arrows.
/// </summary>
public sealed class MetadataArrowTests
{
    // In the room's own namespace a type could be used from every folder without a trace.
    [Theory]
    [InlineData("Images")]
    [InlineData("Credentials")]
    [InlineData("Configs")]
    [InlineData("Control")]
    public void A_folder_keeps_to_its_namespace(string folder) =>
        Assert.All(FilesOf(folder), file =>
            Assert.Contains($"namespace FastLog.Metadata.{folder};", File.ReadLines(file)));

    private static IReadOnlyList<string> FilesOf(string folder)
    {
        var files = Repository.Files($"src/FastLog.Metadata/{folder}", "*.cs");
        Assert.NotEmpty(files);
        return files;
    }
}
