using System.Diagnostics;
using FastLog.Interop.Chaos;
using FastLog.Interop.Cluster;
using FastLog.Interop.Links;

namespace FastLog.Interop.Failover;

/// <summary>Faults that hold writes up until the cluster goes on without their victim.</summary>
internal static class Outages
{
    private const string Filling = "filling";

    // A busy log has reserved space for some hundred records, and meets the full disk only behind them.
    private static readonly TimeSpan ReservedTime = TimeSpan.FromSeconds(30);

    /// <summary>No packet reaches the victim or leaves it.</summary>
    public static Task<Attempt> DropAsync(Stand stand, Victims victims, TimeSpan holdTimeMax) => CutAsync(
        stand, victims, holdTimeMax, id => stand.Machines.CutAsync(id, [.. OthersOf(stand, id), Machines.Clients]));

    /// <summary>The victim hears no other node, or no other node hears it. Clients reach all.</summary>
    public static Task<Attempt> OneWayAsync(Stand stand, Victims victims, TimeSpan holdTimeMax) => CutAsync(
        stand, victims, holdTimeMax, id => victims.Other.Id == OthersOf(stand, id)[0]
            ? stand.Machines.DropAsync(id, OthersOf(stand, id))
            : Task.WhenAll(OthersOf(stand, id).Select(other => stand.Machines.DropAsync(other, [id]))));

    /// <summary>The victim is cut from one other node.</summary>
    public static Task<Attempt> PartialAsync(Stand stand, Victims victims, TimeSpan holdTimeMax) =>
        CutAsync(stand, victims, holdTimeMax, id => stand.Machines.CutAsync(id, [victims.Other.Id]));

    /// <summary>The victim is cut from the other brokers, but not from their controllers.</summary>
    public static Task<Attempt> PortAsync(Stand stand, Victims victims, TimeSpan holdTimeMax) => CutAsync(
        stand, victims, holdTimeMax, id => stand.Machines.CutAsync(
            id, OthersOf(stand, id), [.. stand.Cluster.Nodes.Select(node => node.BrokerPort)]));

    /// <summary>The victim's process stands still; its kernel goes on taking connections and bytes.</summary>
    public static async Task<Attempt> StopAsync(Stand stand, Victims victims, TimeSpan holdTimeMax)
    {
        stand.BeginWatch();
        victims.Leader.Pause();
        var held = await HoldAsync(stand, victims, holdTimeMax);
        victims.Leader.Continue();
        return await ReturnAsync(stand, held);
    }

    /// <summary>The victim's disk has no free page.</summary>
    public static async Task<Attempt> FullAsync(Stand stand, Victims victims, TimeSpan holdTimeMax)
    {
        var disk = stand.Machines[victims.Leader.Id].Disk!;
        stand.BeginWatch();
        await Task.Run(() => disk.FillUp(Filling));
        var held = await HoldAsync(stand, victims, holdTimeMax + ReservedTime);
        File.Delete(Path.Combine(disk.Path, Filling));
        return await ReturnAsync(stand, held);
    }

    /// <summary>Every sync of the victim takes so long.</summary>
    public static Task<Attempt> DelaySyncsAsync(Stand stand, Victims victims, TimeSpan holdTimeMax, TimeSpan delay) =>
        TraceAsync(stand, victims, holdTimeMax, () => SlowDisk.BeginAsync(victims.Leader, delay));

    /// <summary>The writes and syncs on one device of the victim hang.</summary>
    public static Task<Attempt> HangDeviceAsync(
        Stand stand, Victims victims, TimeSpan holdTimeMax, DiskLayout device) =>
        TraceAsync(stand, victims, holdTimeMax, () => SlowDisk.HangAsync(victims.Leader, device));

    /// <summary>One device of the victim fails its writes. The victim takes it back at a restart.</summary>
    public static async Task<Attempt> BreakDeviceAsync(
        Stand stand, Victims victims, TimeSpan holdTimeMax, DiskLayout device)
    {
        stand.BeginWatch();
        Attempt held;
        await using (await SlowDisk.BreakAsync(victims.Leader, device))
        {
            held = await HoldAsync(stand, victims, holdTimeMax);
        }

        // A node goes on without its journal, so no replica leaves the ISR.
        var directories = await stand.Cluster.Admin.DescribeLogDirsAsync(victims.Leader.Id, null);
        held = held with { IsFelt = held.IsFelt || directories.Any(one => one.Journal?.Problem is not null) };
        await victims.Leader.TerminateAsync();
        await victims.Leader.StartAsync();
        return await ReturnAsync(stand, held);
    }

    private static async Task<Attempt> TraceAsync(
        Stand stand, Victims victims, TimeSpan holdTimeMax, Func<Task<SlowDisk>> beginAsync)
    {
        stand.BeginWatch();
        Attempt held;
        await using (await beginAsync())
        {
            held = await HoldAsync(stand, victims, holdTimeMax);
        }

        return await ReturnAsync(stand, held);
    }

    private static int[] OthersOf(Stand stand, int id) =>
        [.. stand.Cluster.Nodes.Select(node => node.Id).Where(other => other != id)];

    private static async Task<Attempt> CutAsync(
        Stand stand, Victims victims, TimeSpan holdTimeMax, Func<int, Task> cutAsync)
    {
        stand.BeginWatch();
        await cutAsync(victims.Leader.Id);
        var held = await HoldAsync(stand, victims, holdTimeMax);
        await stand.Machines.MendAsync();
        return await ReturnAsync(stand, held);
    }

    // Steady writes alone prove nothing, since a fault may strike late: a replica must have left the ISR too.
    private static async Task<Attempt> HoldAsync(Stand stand, Victims victims, TimeSpan timeMax)
    {
        var bystander = stand.Cluster.Nodes.Single(node => node != victims.Leader && node != victims.Other);
        await Stand.ComesAsync(async () => stand.IsSteady && await IsFeltAsync(), timeMax);
        return new Attempt(stand.Asking.Longest, stand.Librdkafka.Longest) { IsFelt = await IsFeltAsync() };

        async Task<bool> IsFeltAsync() =>
            (await Stand.ViewOfAsync(bystander)).Any(partition => partition.InSyncCount < stand.Cluster.Nodes.Count);
    }

    private static async Task<Attempt> ReturnAsync(Stand stand, Attempt held)
    {
        var mendedAt = Stopwatch.GetTimestamp();
        stand.BeginWatch();
        await stand.UntilInSyncAsync();
        var back = new Stall(Stopwatch.GetElapsedTime(mendedAt), IsOver: true);
        await Stand.UntilAsync("writes go on", () => Task.FromResult(stand.Asking.IsSteady));
        return held with { Back = back, OnReturn = stand.Asking.Longest };
    }
}
