namespace FastLog.Storage.Tests.Disk;

/// <summary>A read from the page cache must not change the file system, because that can wait for its disk.</summary>
public sealed class AccessTimeTests
{
    [Theory]
    [InlineData(FileOpenMode.Read)]
    [InlineData(FileOpenMode.ReadWrite)]
    public void A_read_leaves_the_access_time_alone(FileOpenMode mode)
    {
        using var folder = new Testing.ScratchDirectory();
        var path = Path.Combine(folder.Path, "segment");
        File.WriteAllBytes(path, [1]);
        File.SetLastAccessTimeUtc(path, DateTime.UnixEpoch);
        using var file = new PosixFileSystem().Open(path, mode);

        Assert.Equal(1, RandomAccess.Read(file.Handle!, new byte[1], 0));

        Assert.Equal(DateTime.UnixEpoch, File.GetLastAccessTimeUtc(path));
    }
}
