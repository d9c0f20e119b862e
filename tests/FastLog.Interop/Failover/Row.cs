using FastLog.Interop.Chaos;
using FastLog.Interop.Cluster;

namespace FastLog.Interop.Failover;

/// <summary>A line of the table: a fault, and whom it strikes.</summary>
/// <param name="Fault">What it is called on the command line.</param>
/// <param name="Title">What happens.</param>
/// <param name="GoalSeconds">The longest that the client that asks every broker should wait; null for no goal.</param>
/// <param name="TryAsync">Lets it happen once, for at most so long, and waits until the victim is back.</param>
internal sealed record Row(
    string Fault, string Title, int? GoalSeconds, Func<Stand, Victims, TimeSpan, Task<Attempt>> TryAsync)
{
    private static readonly TimeSpan SlowSync = TimeSpan.FromSeconds(2);
    private static readonly Role[] EachRole = [Role.Leader, Role.Follower, Role.Controller];

    /// <summary>The whole table.</summary>
    public static IReadOnlyList<Row> All { get; } =
    [
        .. new Row("drop", "all packets dropped", 2, Outages.DropAsync).As(EachRole),
        .. new Row("stop", "SIGSTOP", 2, Outages.StopAsync).As(EachRole),
        new("one-way", "one-way cut", 3, Outages.OneWayAsync),
        new("partial", "cut from one node", 3, Outages.PartialAsync),
        new("port", "only the brokers' port cut", 3, Outages.PortAsync),
        new("full", "full disk", 2, Outages.FullAsync),
        new("slow", "syncs take 2 s", 3, (stand, victims, time) =>
            Outages.DelaySyncsAsync(stand, victims, time, SlowSync)),
        new("hang", "syncs hang", 3, (stand, victims, time) =>
            Outages.DelaySyncsAsync(stand, victims, time, SlowDisk.Hanging)),
        .. OfDevice("journal", "journal volume", DiskLayout.JournalVolume),
        .. OfDevice("second", "second disk", DiskLayout.SecondDirectory),
        .. new Row("flip", "flipped byte", null, FlippedByte.TryAsync) { Properties = [FlippedByte.SmallSegments] }
            .As(Role.Leader, Role.Follower),
    ];

    /// <summary>What the victim is.</summary>
    public Role Role { get; init; }

    /// <summary>Settings that the nodes need for it.</summary>
    public IReadOnlyList<string> Properties { get; init; } = [];

    /// <summary>The further devices of the nodes.</summary>
    public DiskLayout Layout { get; init; }

    /// <summary>What the row is called on the command line.</summary>
    public string Name => Role == Role.Any ? Fault : $"{Fault}-{Role.ToString().ToLowerInvariant()}";

    /// <summary>The table's rows of a fault, or a fault with any role, such as <c>hang-controller</c>.</summary>
    /// <exception cref="FormatException">There is none.</exception>
    public static IReadOnlyList<Row> Named(string name)
    {
        Row[] rows =
        [
            .. All.Where(row => row.Fault == name),
            .. All.DistinctBy(row => row.Fault).SelectMany(row => row.As(EachRole)).Where(row => row.Name == name),
        ];
        return rows.Length > 0 ? rows : throw new FormatException(
            $"There is no row '{name}'. These are: {string.Join(", ", All.Select(row => row.Name))}.");
    }

    private static IEnumerable<Row> OfDevice(string name, string title, DiskLayout device) => new Row[]
    {
        new($"{name}-hang", $"{title} hangs", 3, (stand, victims, time) =>
            Outages.HangDeviceAsync(stand, victims, time, device)),
        new($"{name}-dead", $"{title} dies", 2, (stand, victims, time) =>
            Outages.BreakDeviceAsync(stand, victims, time, device)),
    }.Select(row => row with { Layout = DiskLayout.SecondDirectory | DiskLayout.JournalVolume });

    private IEnumerable<Row> As(params Role[] roles) => roles.Select(role => this with { Role = role });
}
