using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Brokers;

/// <summary>A device that works until it gets one kind of call. That call hangs, and so do all later ones.</summary>
/// <param name="Device">A log directory without the metadata log, or the journal volume.</param>
/// <param name="Call">One of <see cref="Calls"/>; null for any.</param>
internal sealed record DeviceHang(string Device, string? Call = null)
{
    private const int DrawnMsMax = 6_000;

    /// <summary>The kinds of calls that a running broker makes.</summary>
    public static IReadOnlyList<string> Calls { get; } =
    [
        "open", "close", "pread", "pwrite", "fdatasync", "ftruncate", "fallocate", "stat", "statfs", "mkdir", "readdir",
        "rename", "unlink", "rmdir", "fsync",
    ];

    /// <summary>Whether logs may move between the broker's disks, whose threads then wait for each other.</summary>
    public bool MeetsMoves { get; init; }

    /// <summary>What the path of the first call that hangs must contain.</summary>
    public string PathPart { get; init; } = "";

    /// <summary>The devices that can hang. The quorum does wait for its own disk, so that is none of them.</summary>
    public static IReadOnlyList<string> DevicesOf(BrokerPlan plan) =>
    [
        .. Enumerable.Repeat(NodeMachine.Root, plan.HasMetadataApart ? 1 : 0),
        .. Enumerable.Repeat(NodeMachine.SecondRoot, plan.HasTwoDirectories ? 1 : 0),
        .. Enumerable.Repeat(NodeDevices.JournalRoot, plan.HasJournalVolume && plan.HasMetadataApart ? 1 : 0),
    ];

    /// <summary>Has devices of some broker hang for a while: once, or briefly in many calls, where other work then
    /// overtakes the caller.</summary>
    public static void StrikeAny(SimulatedWorld world, BrokerCluster cluster)
    {
        var (devices, broker) = (DevicesOf(cluster.Plan), world.Pick(cluster.Brokers));
        var count = world.Pick([1, 1, 10, 50]);
        StrikeNext(count);

        void StrikeNext(int leftCount)
        {
            if (leftCount == 0 || devices.Count == 0 || broker is not { IsServing: true, Hang: null })
            {
                return;
            }

            var call = world.Pick([null, "pwrite", world.Pick(Calls), world.Pick(Calls)]);
            var hang = new DeviceHang(world.Pick(devices), call) { MeetsMoves = true }.Strike(broker);
            broker.After(world.Random.Next(DrawnMsMax / count), () =>
            {
                if (!hang.IsOver)
                {
                    hang.End();
                    StrikeNext(leftCount - 1);
                }
            });
        }
    }

    public Hang Strike(NodeMachine broker)
    {
        var hang = broker.BeginHang(CrewOf);
        broker.Disk.OnCall = (call, path) =>
        {
            if (path.StartsWith(Device, StringComparison.Ordinal) && (hang.HasBegun || Begins(call, path)))
            {
                hang.Catch($"{call} of {path}");
            }
        };
        return hang;
    }

    private bool Begins(string call, string path) =>
        (Call is null || Call == call) && path.Contains(PathPart, StringComparison.Ordinal);

    // The name of a disk's worker ends with its directory. A probe takes no lock of a log, so it is a crew of its own.
    private string? CrewOf(string worker)
    {
        var directory = worker[(worker.LastIndexOf(' ') + 1)..];
        if (NodeDevices.IsProbe(worker))
        {
            return directory == Device ? worker : null;
        }

        return directory is not (NodeMachine.Root or NodeMachine.SecondRoot) ? null
            : MeetsMoves ? "all disks"
            : directory == Device || Device == NodeDevices.JournalRoot ? directory
            : null;
    }
}
