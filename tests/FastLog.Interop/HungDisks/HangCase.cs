using FastLog.Interop.Failover;

namespace FastLog.Interop.HungDisks;

/// <summary>One device that hangs in one way, on a node in one role.</summary>
internal sealed record HangCase(Hang Hang, Device Device, Role Role)
{
    public static IReadOnlyList<HangCase> All { get; } =
    [
        .. from hang in Enum.GetValues<Hang>()
           from device in Enum.GetValues<Device>()
           from role in new[] { Role.Leader, Role.Follower, Role.Controller }
           select new HangCase(hang, device, role),
    ];

    public bool Has(string word) => ToString().Split(' ').Contains(word, StringComparer.OrdinalIgnoreCase);

    public override string ToString() => $"{Hang} {Device} {Role}";
}
