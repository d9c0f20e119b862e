using FastLog.Storage.Disk.Portable;

namespace FastLog.Storage.Tests.Disk;

/// <summary>Only "no such file" means that a name is absent, in Linux's files and in the portable ones.</summary>
public sealed class AbsenceTests : IDisposable
{
    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_name_that_is_missing_or_lies_below_a_file_is_absent(bool isPortable)
    {
        var files = FilesOf(isPortable);
        File.WriteAllText(PathOf("file"), "");
        File.CreateSymbolicLink(PathOf("link"), _scratch.Path);

        Assert.Equal((true, false), Look(files, "file"));
        Assert.Equal((false, true), Look(files, "link"));
        Assert.Equal((false, true), Look(files, "link/"));
        Assert.Equal((false, false), Look(files, "missing"));
        Assert.Equal((false, false), Look(files, "missing/below"));
        Assert.Equal((false, false), Look(files, "file/below"));
    }

    // A loop of links is the one failure of stat that a test can cause under every user.
    [Theory]
    [InlineData(false, "loop/below")]
    [InlineData(true, "loop/below")]
    [InlineData(false, "link")]
    [InlineData(true, "link")]
    public void Any_other_error_is_thrown(bool isPortable, string name)
    {
        var (files, path) = (FilesOf(isPortable), PathOf(name));
        File.CreateSymbolicLink(PathOf("loop"), PathOf("loop"));
        File.CreateSymbolicLink(PathOf("link"), PathOf("loop/below"));

        Assert.False(Assert.Throws<DiskException>(() => files.FileExists(path)).IsNotFound);
        Assert.False(Assert.Throws<DiskException>(() => files.DirectoryExists(path)).IsNotFound);
        Assert.False(Assert.Throws<DiskException>(() => files.DeleteDirectory(path)).IsNotFound);
        Assert.False(Assert.Throws<DiskException>(() => files.FileModifiedMs(PathOf("loop/below"))).IsNotFound);
    }

    private IFileSystem FilesOf(bool isPortable) =>
        isPortable ? new PortableFileSystem(_scratch.Path, new HostFiles()) : new PosixFileSystem();

    private string PathOf(string name) => Path.Combine(_scratch.Path, name);

    private (bool IsFile, bool IsDirectory) Look(IFileSystem files, string name) =>
        (files.FileExists(PathOf(name)), files.DirectoryExists(PathOf(name)));
}
