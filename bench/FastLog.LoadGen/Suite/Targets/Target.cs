using FastLog.LoadGen.Suite.Peers;

namespace FastLog.LoadGen.Suite.Targets;

/// <summary>A broker that loads run against.</summary>
/// <param name="Name">As tables show it.</param>
/// <param name="Address">HOST:PORT, or several divided by commas.</param>
/// <param name="Pids">Its processes on this machine, when they are to be looked at; a cluster has several.</param>
/// <param name="IsPeer">Whether it is another broker than the one that was started here.</param>
internal sealed record Target(string Name, string Address, IReadOnlyList<int> Pids, bool IsPeer)
{
    public const string OwnName = "FastLog";

    public const string EarlierName = "earlier";

    /// <summary>Whether it is another build of FastLog, which gets exactly the same topics and loads.</summary>
    public bool IsEarlierBuild { get; init; }

    /// <summary>A file that says how its clients protect their connections; null for plaintext.</summary>
    public string? CommandConfig { get; init; }

    /// <summary>What works a queue off there, as the generator's <c>--kind</c>; null for a share group.</summary>
    public string? QueueKind { get; init; }

    /// <summary>How records are produced and consumed there; null where that is by the Kafka protocol.</summary>
    public ForeignLoad? ForeignLoad { get; init; }

    /// <summary>Whether it is a queue that does not speak the Kafka protocol.</summary>
    public bool IsPeerQueue => IsPeer && QueueKind is not null;
}
