namespace FastLog.Storage.Tests.Directories;

public sealed class MadeUpClusterIdTests
{
    [Fact]
    public void An_id_that_Java_wrote_with_escapes_is_the_id_that_was_given()
    {
        var disk = new SimulatedFileSystem(1);
        disk.CreateDirectory("/data");
        disk.WriteAll("/data/meta.properties", "version=1\nnode.id=1\ncluster.id=shop\\:AQ\\=\\=\n"u8);

        Assert.Equal("shop:AQ==", MetaProperties.Read(disk, "/data")!.ClusterId);
    }
}
