using System.Diagnostics.Metrics;
using FastLog.Broker.Listeners;
using FastLog.Network.Transport;
using FastLog.Security;
using static FastLog.Protocol.Messages.DescribeMirrorsResponse;

namespace FastLog.Broker.Mirrors;

/// <summary>What a broker and the syncs of mirrors that run beside it have of each other.</summary>
public sealed class SyncAccess(ClientService broker)
{
    /// <summary>By the name of a mirror: what its sync has found. Nothing where this broker does not run it.</summary>
    public Func<string, IEnumerable<ComparisonData>> ComparisonsOf { get; set; } = _ => [];

    /// <summary>Connects a client to this broker within the process, with all rights and without a login.</summary>
    public ClientSecurity InProcess => new()
    {
        InProcess = new InProcessChannels(
            () => broker.Listener.Sockets.ConnectInProcess(broker.Config.Replication.InterBrokerListener)),
    };

    /// <summary>Makes the instruments. What is not known has no series.</summary>
    public void Attach(Meter meter)
    {
        meter.CreateObservableGauge(
            "fastlog.mirror.comparison.age",
            () => from sync in Syncs()
                  where sync.Parts.TrueForAll(part => part.AgeMs >= 0)
                  select new Measurement<double>(sync.Parts.Max(part => part.AgeMs) / 1000.0, sync.Label),
            "s",
            "Time since the last complete comparison of a mirror's topics, configs, groups, ACLs and schemas.");
        meter.CreateObservableGauge(
            "fastlog.mirror.differences",
            () => Syncs().Select(
                sync => new Measurement<long>(sync.Parts.Sum(part => part.Differences.Count), sync.Label)),
            null,
            "What the sync of a mirror could not repair or read.");
    }

    private IEnumerable<(KeyValuePair<string, object?> Label, List<ComparisonData> Parts)> Syncs() =>
        from mirror in broker.Node.Image.Mirrors.Values
        let parts = ComparisonsOf(mirror.Name).ToList()
        where parts.Count > 0
        select (new KeyValuePair<string, object?>("mirror", mirror.Name), parts);
}
