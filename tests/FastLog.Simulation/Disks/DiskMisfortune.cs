using FastLog.Metadata.Images;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Disks;

/// <summary>
/// When disks are damaged: under a running broker or a stopped one, alone or in an outage of all machines. One disk
/// is bad at a time.
/// </summary>
internal sealed class DiskMisfortune(SimulatedWorld world, BrokerCluster cluster, DiskWatch disks)
{
    private const int CalmMsMax = 2_500;
    private const int LookMs = 50;
    private const int StopMsMax = 10_000;

    private bool _hasEnded;
    private Task _episodes = Task.CompletedTask;

    /// <summary>Whether the last episode is over, and no machine is kept down any more.</summary>
    public bool IsOver => _episodes.IsCompleted;

    public void Begin()
    {
        foreach (var broker in cluster.Brokers)
        {
            world.After(world.Random.Next(CalmMsMax), () => Copy(broker));
        }

        _episodes = RunAsync();
    }

    /// <summary>No further episode begins.</summary>
    public void End() => _hasEnded = true;

    private static string Describe(Way way) => way switch
    {
        Way.Kill => "after a kill",
        Way.PowerCut => "after a power cut",
        _ => "after a clean stop",
    };

    private async Task RunAsync()
    {
        try
        {
            await PauseAsync(world.Random.Next(300, CalmMsMax));
            while (!_hasEnded)
            {
                disks.LookForRecovery();
                await RunEpisodeAsync();
                await PauseAsync(world.Random.Next(CalmMsMax));
            }
        }
        catch (Exception failure)
        {
            world.Fail(failure is SimulationFailure ? failure.Message : failure.ToString());
        }
    }

    private async Task RunEpisodeAsync()
    {
        var image = world.Pick(disks.Partitions).Image;
        var victim = cluster.Brokers[
            (image.Leader >= 0 && world.Happens(0.4) ? image.Leader : world.Pick(image.Replicas)) - 1];
        if (disks.Damage is not null)
        {
            // A replica on its way back meets outages too.
            await (world.Happens(0.2) ? InterruptAsync(disks.Damage.Broker, isOutage: true) : Task.CompletedTask);
            return;
        }

        if (world.Happens(0.25))
        {
            await LeaveBehindAsync(image);
        }

        var isOutage = world.Happens(0.5);
        var company = isOutage ? "in an outage of all" : "alone";
        switch (world.Random.Next(8))
        {
            case 0:
                await InterruptAsync(victim, isOutage: false, Way.HandOver, _ => Copy(victim));
                break;
            case 1 or 2 when victim.IsUp:
                Strike(victim, $"while it ran, {company}");
                await PauseAsync(world.Random.Next(world.Pick([20, 3_000])));
                await InterruptAsync(victim, isOutage);
                break;
            default:
                await InterruptAsync(victim, isOutage, null, way => Strike(victim, $"{Describe(way)}, {company}"));
                break;
        }
    }

    // Some followers fall out of sync just before the damage, so that not every healthy disk has all records.
    private async Task LeaveBehindAsync(PartitionImage image)
    {
        foreach (var id in image.Replicas.Where(id => id != image.Leader && world.Happens(0.7)))
        {
            world.History.Note($"broker {id} does not reach broker {image.Leader} any more");
            cluster.Network.Cut(id, image.Leader);
        }

        await PauseAsync(world.Random.Next(3 * (int)Math.Min(cluster.Plan.Replication.LagMsMax, 1_000)) + 300);
        world.After(world.Random.Next(CalmMsMax), cluster.Network.Heal);
    }

    // Takes one machine down or all, does something meanwhile, and brings them back in any order.
    private async Task InterruptAsync(
        NodeMachine victim, bool isOutage, Way? chosen = null, Action<Way>? whileDown = null)
    {
        var way = chosen ?? world.Pick([Way.Kill, Way.Kill, Way.PowerCut, Way.PowerCut, Way.Stop, Way.HandOver]);
        NodeMachine[] machines = isOutage ? [.. cluster.Nodes] : [victim];
        world.Random.Shuffle(machines);
        var spreadMs = world.Pick([0, 0, 300]);
        await AllAsync(machines, machine => TakeDownAsync(machine, way, world.Random.Next(spreadMs + 1)));
        whileDown?.Invoke(way);
        var isVictimFirst = isOutage && world.Happens(0.5);
        var delayMsMax = world.Pick([100, 1_000, 3 * BrokerPlan.SessionTimeoutMs]);
        await AllAsync(machines, async machine =>
        {
            var isFirst = isVictimFirst && (machine == victim || !machine.Config.IsBroker);
            await PauseAsync(isFirst ? 0 : world.Random.Next(delayMsMax));
            machine.IsKeptDown = false;
            machine.Start();
        });
    }

    private async Task TakeDownAsync(NodeMachine machine, Way way, int delayMs)
    {
        await PauseAsync(delayMs);
        machine.IsKeptDown = true;
        Action end = way switch
        {
            Way.Kill => machine.Kill,
            Way.PowerCut => machine.LosePower,
            Way.HandOver => machine.Leave,
            _ => machine.Stop,
        };
        end();
        for (var waitedMs = 0; machine.IsUp && waitedMs < StopMsMax; waitedMs += LookMs)
        {
            await PauseAsync(LookMs);
        }

        machine.Kill();
    }

    private static async Task AllAsync(NodeMachine[] machines, Func<NodeMachine, Task> work)
    {
        foreach (var begun in Array.ConvertAll(machines, machine => work(machine)))
        {
            await begun;
        }
    }

    private void Copy(NodeMachine broker)
    {
        if (disks.Damage?.Broker != broker)
        {
            disks.Vandal.Copy(broker);
        }
    }

    private void Strike(NodeMachine victim, string circumstances) =>
        disks.Strike(victim, disks.Vandal.Strike, circumstances);

    private Task PauseAsync(int delayMs)
    {
        var over = new TaskCompletionSource();
        world.After(delayMs, over.SetResult);
        return over.Task;
    }

    private enum Way
    {
        Kill,
        PowerCut,
        Stop,
        HandOver,
    }
}
