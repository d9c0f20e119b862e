using FastLog.Storage.Disk.Portable;
using Microsoft.Win32.SafeHandles;

namespace FastLog.Embedded.Tests;

public sealed class TemporaryDataTests
{
    [Fact]
    public void Only_a_process_that_can_lock_has_the_file_by_which_others_judge_it()
    {
        using var locked = new TemporaryData(new HostFiles());
        using var unlocked = new TemporaryData(new WithoutLocks());

        Assert.Equal("owner.lock", Path.GetFileName(Assert.Single(Directory.GetFiles(locked.Root))));
        Assert.Empty(Directory.GetFiles(unlocked.Root));
    }

    [Fact]
    public void Disposing_does_not_mind_that_another_process_sweeps_at_the_same_time()
    {
        var data = new TemporaryData(new SweptMeanwhile());

        data.Dispose();

        Assert.False(Directory.Exists(data.Root));
    }

    private sealed class WithoutLocks : HostFiles
    {
        public override SafeFileHandle Open(string path, FileMode mode, FileAccess access, FileShare share) =>
            base.Open(path, mode, access, FileShare.ReadWrite);
    }

    private sealed class SweptMeanwhile : HostFiles
    {
        public override void Delete(string path)
        {
            base.Delete(path);
            Directory.Delete(path, recursive: true);
        }
    }
}
