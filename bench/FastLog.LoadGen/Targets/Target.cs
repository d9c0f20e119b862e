using FastLog.Client;
using FastLog.LoadGen.Peers;
using FastLog.LoadGen.Scenarios;
using FastLog.Security;

namespace FastLog.LoadGen.Targets;

/// <summary>A broker that loads run against.</summary>
/// <param name="Name">As tables show it.</param>
/// <param name="Address">HOST:PORT, or several divided by commas.</param>
/// <param name="Pids">Its processes on this machine, when they are to be looked at; a cluster has several.</param>
/// <param name="IsPeer">Whether it is another maker's or the user's, and no FastLog that was started here.</param>
internal sealed record Target(string Name, string Address, IReadOnlyList<int> Pids, bool IsPeer)
{
    public const string OwnName = "FastLog";

    public const string EarlierName = "earlier";

    /// <summary>The peer that decides goals which are ratios.</summary>
    public const string KafkaName = "kafka";

    /// <summary>Whether its topics have flush.messages=1, whatever the load says.</summary>
    public bool IsToldToSync { get; init; }

    /// <summary>A file that says how its clients protect their connections; null for plaintext.</summary>
    public string? CommandConfig { get; init; }

    /// <summary>The PEM file that its clients trust, which then use TLS without a login.</summary>
    public string? CaFile { get; init; }

    /// <summary>What works a queue off there, as the generator's <c>--kind</c>; null for a share group.</summary>
    public string? QueueKind { get; init; }

    /// <summary>How records are produced and consumed there; null where that is by the Kafka protocol.</summary>
    public ForeignLoad? ForeignLoad { get; init; }

    /// <summary>Whether it is a queue that does not speak the Kafka protocol.</summary>
    public bool IsPeerQueue => IsPeer && QueueKind is not null;

    /// <summary>Of FastLog's own clients.</summary>
    public ClientSecurity Security =>
        CommandConfig is { } file ? ClientSecurity.OfCommand(file)
        : CaFile is null ? ClientSecurity.Plaintext
        : ClientSecurity.FromProperties(new Dictionary<string, string>
        {
            ["security.protocol"] = "SSL",
            ["ssl.truststore.type"] = "PEM",
            ["ssl.truststore.location"] = CaFile,
        });

    /// <summary>Itself, or a peer once with each way to sync.</summary>
    public IEnumerable<Target> Sides(PeerSync sync) => IsPeer && sync == PeerSync.Both
        ? [this with { Name = $"{Name}, defaults" },
            this with { Name = $"{Name}, flush.messages=1", IsToldToSync = true }]
        : [this];

    public AdminClient NewAdmin() => new(new ClientOptions
    {
        BootstrapServers = Address,
        Security = Security,
        ClientId = "runbench",

        // Thousands of partitions take their time on a machine that has other work.
        RequestTimeoutMs = 180_000,
    });
}
