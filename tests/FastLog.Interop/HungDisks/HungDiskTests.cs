using FastLog.Interop.Failover;
using FastLog.Testing.Programs;

namespace FastLog.Interop.HungDisks;

/// <summary>Two cases of <c>tools/faults/hung-disks.sh</c>, without its verdict on times.</summary>
public sealed class HungDiskTests(ITestOutputHelper output)
{
    // As root it freezes file systems of the machine, so it runs only when asked for. The simulation hangs disks in
    // every run.
    [Fact(Explicit = true)]
    public async Task All_clients_go_on_while_either_data_disk_of_the_active_controller_is_frozen()
    {
        Needs.That(
            Environment.GetEnvironmentVariable("FASTLOG_TEST_FREEZES") == "1",
            "It freezes file systems, so only a plain --long runs it, or FASTLOG_TEST_FREEZES=1.");
        await using var devices = new LoopDevices();
        await using var stand = await DiskStand.StartAsync(devices);
        await using var traffic = await stand.StartTrafficAsync();

        foreach (var device in new[] { Device.First, Device.Second })
        {
            var victim = await stand.CastAsync(Role.Controller, traffic);
            traffic.BeginWatch();
            await stand.HangAsync(victim, device, Hang.Freeze, async () =>
            {
                await stand.Cluster.UntilAsync("a replica has left its ISR", () => stand.IsFeltAsync(victim));
                await traffic.UntilGoneOnAsync();
                output.WriteLine($"{device} disk:\n{string.Join('\n', traffic.Slowest())}");
            });
            await stand.UntilInSyncAsync();
        }

        await traffic.CheckAsync();
    }
}
