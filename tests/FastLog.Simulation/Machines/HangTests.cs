using FastLog.Platform;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Mistakes;
using FastLog.Simulation.Scenarios;

namespace FastLog.Simulation.Machines;

/// <summary>The simulation notices work that could wait for a disk, even where the node swallows exceptions.</summary>
public sealed class HangTests
{
    private const string Folder = NodeMachine.Root + "/late";

    private readonly SimulatedWorld _world = new(seed: 1);
    private readonly Lock _lock = new();

    [Fact]
    public void A_call_from_the_pool_fails_the_history()
    {
        var failure = FindFailure(broker => RunOnPool(broker, broker.Replicas!.Replicas.First().Log.Roll));

        Assert.StartsWith("node 1: Wrong thread", failure, StringComparison.Ordinal);
    }

    [Fact]
    public void Waiting_for_a_lock_of_a_thread_that_hangs_fails_the_history()
    {
        var failure = FindFailure(broker =>
        {
            HangUnderLock(broker);
            _world.Locks.LookPeriod = TimeSpan.FromMilliseconds(25);
            RunOnPool(broker, _lock.Enter);
        });

        Assert.StartsWith(
            $"other work waits for a thread that hangs in mkdir of {Folder}", failure, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_call_that_hangs_takes_effect_later_unless_its_process_dies(bool dies) =>
        Assert.Null(FindFailure(broker =>
        {
            HangUnderLock(broker);
            Assert.False(broker.Disk.DirectoryExists(Folder));

            Action end = dies ? broker.Kill : broker.EndHang;
            end();

            Assert.Equal(!dies, broker.Disk.DirectoryExists(Folder));
            Assert.True(_lock.TryEnter());
        }));

    [Fact]
    public void A_series_of_hangs_is_ended_on_a_paused_machine_too() => Assert.Null(FindFailure(broker =>
    {
        var first = new DeviceHang(NodeMachine.Root).Strike(broker);
        broker.After(10, () =>
        {
            first.End();
            new DeviceHang(NodeMachine.Root).Strike(broker);
        });
        broker.Pause(100);
        _world.Wait(50);

        broker.EndHang();
        _world.Wait(100);

        Assert.True(first.IsOver);
        Assert.Null(broker.Hang);
    }));

    private static void RunOnPool(NodeMachine broker, Action work) =>
        broker.After(0, () => _ = NodeEnvironment.Current.Run(work));

    private void HangUnderLock(NodeMachine broker)
    {
        var hang = new DeviceHang(NodeMachine.Root, "mkdir").Strike(broker);
        broker.Begin(() => broker.Replicas!.Replicas.First().Log.Disk.RunAsync(DiskClass.Maintenance, () =>
        {
            lock (_lock)
            {
                broker.Disk.CreateDirectory(Folder);
            }
        }));
        _world.Wait(100);
        Assert.True(hang.HasBegun);
    }

    private string? FindFailure(Action<NodeMachine> script) => HistoryRuns.FindFailure(() =>
    {
        var cluster = new BrokerCluster(1, _world, _ => Plans.Brokers(1), BrokerMistake.None);
        cluster.SetUp();
        _world.Wait(500);
        script(cluster.Brokers[0]);
        _world.Wait(100);
    });
}
