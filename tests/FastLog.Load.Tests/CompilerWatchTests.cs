using FastLog.Load.Measuring;

namespace FastLog.Load.Tests;

public sealed class CompilerWatchTests : IDisposable
{
    private readonly string _proc = Directory.CreateTempSubdirectory("fastlog-proc-").FullName;

    public void Dispose() => Directory.Delete(_proc, recursive: true);

    [Fact]
    public void The_share_counts_all_brokers_from_the_start_of_the_watch_while_threads_come_and_go()
    {
        SetThread(1, 10, "data-plane-kafk", 1_000);
        SetThread(1, 11, "C2 CompilerThre", 5_000);
        SetThread(1, 12, "C1 CompilerThre", 9_000);
        var watch = new CompilerWatch([1, 1, 2], _proc);

        SetThread(1, 10, "data-plane-kafk", 1_070);
        SetThread(1, 11, "C2 CompilerThre", 5_020);
        File.Delete($"{_proc}/1/task/12/stat");
        SetThread(2, 20, ".NET Tiered Com", 4);
        SetThread(2, 21, ".NET Tiered JIT", 6);

        Assert.Equal(0.3, watch.ReadShare());
    }

    [Fact]
    public void A_broker_that_cannot_be_seen_does_not_prolong_the_warm_up()
    {
        Assert.Equal(0, new CompilerWatch([], _proc).ReadShare());
        Assert.Equal(0, new CompilerWatch([7], _proc).ReadShare());
    }

    private void SetThread(int pid, int id, string name, long ticks) => File.WriteAllText(
        Path.Combine(Directory.CreateDirectory($"{_proc}/{pid}/task/{id}").FullName, "stat"),
        $"{id} ({name}) S 0 0 0 0 0 0 0 0 0 0 {ticks} 0 0 0 20 0 1 0 100");
}
