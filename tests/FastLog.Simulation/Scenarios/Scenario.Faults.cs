using FastLog.Simulation.Brokers;
using FastLog.Simulation.Disks;

namespace FastLog.Simulation.Scenarios;

// What a scenario does to machines, the network and disks.
internal sealed partial class Scenario
{
    /// <summary>Starts nodes again, and waits until they serve.</summary>
    public void Start(params int[] ids)
    {
        Array.ForEach(ids, id => Node(id).Start());
        Await(() => ids.All(id => Node(id).IsServing), what: $"nodes {string.Join(' ', ids)} to serve");
    }

    /// <summary>Has nodes close their logs and exit, without a handover, and waits for that.</summary>
    public void Stop(params int[] ids)
    {
        Array.ForEach(ids, id => Node(id).Stop());
        Await(() => ids.All(id => !Node(id).IsUp), what: $"nodes {string.Join(' ', ids)} to stop");
    }

    /// <summary>The processes die at once. Their kernels keep what was written, and refuse connections.</summary>
    public void Kill(params int[] ids) => Array.ForEach(ids, id => Node(id).Kill());

    /// <summary>The machines fall silent at once. What they have not synced survives by chance.</summary>
    public void CutPower(params int[] ids) => Array.ForEach(ids, id => Node(id).LosePower());

    /// <summary>Cuts the power of a broker whose topic is not synced. Exactly the first records survive.</summary>
    public void CutPowerKeeping(int id, long recordsCount)
    {
        Expect(!Cluster.Plan.IsSynced);
        FilesOf(id).TruncateAt(recordsCount);

        // All else reaches the disk first, so that the power cut leaves nothing to chance.
        Node(id).Disk.Crash(survival: 1);
        CutPower(id);
        Expect(FilesOf(id).Batches.LastOrDefault()?.NextOffset == recordsCount);
    }

    /// <summary>A process stands still for a while, as after SIGSTOP. The script goes on meanwhile.</summary>
    public void Hang(int id, int durationMs) => Node(id).Pause(durationMs);

    /// <summary>Waits until a device gets a kind of call. It hangs from then on, with the caller's locks held, until
    /// <see cref="NodeMachine.EndHang"/> or the end of the process.</summary>
    public void HangDevice(int id, string device, string? call = null)
    {
        var hang = new DeviceHang(device, call).Strike(Node(id));
        Await(() => hang.HasBegun, what: $"{call ?? "a call"} under {device} on broker {id}");
    }

    /// <summary>A node hangs in the same way while it applies metadata, for which a topic is created.</summary>
    public void HangMetadata(int id)
    {
        // One worker stands for both threads of the quorum, so its later turns are those of the other thread.
        var node = Node(id);
        var hang = node.BeginHang(worker => worker == "metadata quorum" && !node.Hang!.HasBegun ? worker : null);
        node.Node!.Metadata.Published += _ => hang.Catch("applying metadata");
        CreateTopic("unapplied", [.. Partition.Replicas]);
        Await(() => hang.HasBegun);
    }

    /// <summary>Partitions the network between a node and some others, in both directions.</summary>
    public void Separate(int id, int[] from)
    {
        World.History.Note($"node {id} is separated from {string.Join(' ', from)}");
        foreach (var other in from)
        {
            Cluster.Network.Cut(id, other);
            Cluster.Network.Cut(other, id);
        }
    }

    /// <summary>Only clients reach a node from now on.</summary>
    public void Isolate(int id) => Separate(id, [.. Cluster.Nodes.Select(node => node.Id).Except([id])]);

    /// <summary>Ends all network partitions.</summary>
    public void Heal()
    {
        World.History.Note($"all nodes reach each other again");
        Cluster.Network.Heal();
    }

    /// <summary>Adds the checks of the disks profile, which read the files. Call it before the nodes start.</summary>
    public void WatchDisks() => Cluster.Disks = new DiskWatch(World, Cluster);

    /// <summary>Damages a broker's files of the first partition.</summary>
    public void Damage(int id, Action<ReplicaFiles> damage)
    {
        var files = FilesOf(id);
        if (Cluster.Disks is not { } disks)
        {
            World.History.Note($"DAMAGE on broker {id}");
            damage(files);
            return;
        }

        disks.Strike(Node(id), Strike, "by the scenario");

        Damage Strike(NodeMachine broker)
        {
            damage(files);
            return new(broker, "scripted damage", files.Folder.Path) { Hit = [disks.Partitions[0]] };
        }
    }
}
