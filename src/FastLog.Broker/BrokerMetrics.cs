using System.Diagnostics.Metrics;
using FastLog.Broker.Groups;
using FastLog.Broker.KafkaNames;
using FastLog.Broker.Listeners;
using FastLog.Broker.Memory;
using FastLog.Broker.Mirrors;
using FastLog.Broker.Quotas;
using FastLog.Broker.Shares;
using FastLog.Broker.Telemetry;
using FastLog.Broker.Transactions;
using FastLog.Cluster;
using FastLog.Cluster.Capacity;
using FastLog.Cluster.Health;
using FastLog.Cluster.KafkaNames;
using FastLog.Metadata.Images;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Raft;
using FastLog.Storage;

namespace FastLog.Broker;

/// <summary>
/// The meters of one broker, one per room and named after it, and the instruments of this room. Every meter's
/// <see cref="Meter.Scope"/> is this object, so that a listener can tell the brokers of one process apart.
/// </summary>
public sealed class BrokerMetrics : IDisposable
{
    /// <summary>The name of this room's meter.</summary>
    public const string MeterName = "FastLog.Broker";

    private readonly List<Meter> _meters = [];
    private readonly PushedMeters? _pushed;
    private readonly ClusterNode _node;

    /// <summary>Makes them.</summary>
    /// <param name="node">The node.</param>
    /// <param name="clients">What it does as a broker, if it is one.</param>
    /// <param name="controllers">Its controller's listener, if it has one. Its connections are counted where there are no
    /// clients'.</param>
    /// <param name="channels">Its certificates.</param>
    /// <param name="time">The clock.</param>
    internal BrokerMetrics(
        ClusterNode node, ClientService? clients, RequestListener? controllers, ListenerChannels channels,
        TimeProvider time)
    {
        _node = node;
        var kafka = node.Config.HasKafkaMetricNames ? new KafkaInstruments(Add(KafkaInstruments.MeterName)) : null;
        if ((clients?.Listener ?? controllers)?.Sockets is { } sockets)
        {
            sockets.Metrics = new NetworkMetrics(Add(NetworkMetrics.MeterName), sockets, time)
            {
                TellsFetchesApart = kafka is not null && clients is not null,
            };
        }

        StorageMetrics.Attach(Add(StorageMetrics.MeterName), node.LogDirectories, node.Cleaner);
        RaftMetrics.Attach(Add(RaftMetrics.MeterName), node.Quorum);
        ClusterMetrics.Attach(Add(ClusterMetrics.MeterName), node);
        var meter = Add(MeterName);
        if (clients is not null)
        {
            var coordination = Add(GroupMetrics.MeterName);
            var groups = GroupMetrics.Attach(coordination, clients.Coordinators.Groups, clients.Lags);
            TransactionMetrics.Attach(coordination, clients.Coordinators.Transactions.Coordinator, time);
            ShareMetrics.Attach(coordination, clients.Coordinators.Shares);
            Attach(meter, clients.Counts);
            meter.CreateObservableCounter(
                "fastlog.refused.writes",
                () => clients.Trouble.Refusals.LostWritesCount,
                null,
                "Errors that lose a write, because the producer will not send it again; 'fastlog trouble' lists them.");
            QuotaMetrics.Attach(meter, clients.Counts.Quotas);
            MirrorMetrics.Attach(meter, node.Mirrors!, node.NodeId, time);
            CapacityMetrics.Attach(meter, clients.Capacity.Monitor);
            clients.Syncs.Attach(meter);
            clients.Racks?.Attach(meter);
            if (clients.Budget is { } budget)
            {
                StateMetrics.Attach(meter, budget);
            }

            _pushed = new PushedMeters(this, clients.Counts.Telemetry);
            if (kafka is not null)
            {
                ExporterNames.Attach(kafka, node);
                ClientNames.Attach(kafka, clients, groups);
            }
        }

        if (kafka is not null)
        {
            JmxNames.Attach(kafka, node);
        }

        channels.Attach(meter);
        Attach(meter, node, time);
    }

    /// <summary>The node's health at this moment.</summary>
    public HealthReport CheckHealth() => HealthReport.Of(NodeFacts.Read(_node));

    /// <summary>Ends all instruments: listeners are told, and nothing of the broker is read any more.</summary>
    public void Dispose()
    {
        _pushed?.Dispose();
        _meters.ForEach(meter => meter.Dispose());
    }

    private static void Attach(Meter meter, RequestCounts counts)
    {
        meter.CreateObservableCounter(
            "fastlog.request.errors",
            () => counts.Errors.All().Select(met => new Measurement<long>(
                met.Count, new("api", met.Api.ToString()), new KeyValuePair<string, object?>("error", met.Error.Name()))),
            null,
            "Errors in responses, by API and Kafka error name; one per partition or resource.");
        meter.CreateObservableGauge(
            "fastlog.request.delayed",
            () => new Measurement<long>[]
            {
                new(counts.Produce.InFlightCount, new KeyValuePair<string, object?>("api", "Produce")),
                new(counts.Fetch.InFlightCount, new KeyValuePair<string, object?>("api", "Fetch")),
            },
            null,
            "Produce requests that wait for the disk, and fetch requests that wait for records.");
        meter.CreateObservableGauge(
            "fastlog.fetch.sessions", () => counts.Fetch.Sessions.Count, null, "Incremental fetch sessions.");
        meter.CreateObservableGauge(
            "fastlog.telemetry.clients",
            () => counts.Telemetry.ClientsCount,
            null,
            "Clients that recently asked which metrics to push.");
        meter.CreateObservableCounter(
            "fastlog.telemetry.pushes", () => counts.Telemetry.PushesCount, null, "Accepted pushes of client metrics.");
        meter.CreateObservableCounter(
            "fastlog.telemetry.received",
            () => counts.Telemetry.ReceivedBytes,
            "By",
            "Bytes of client metrics, as received.");
        meter.CreateObservableGauge(
            "fastlog.telemetry.series.hidden",
            () => counts.Telemetry.HiddenSeriesCount,
            null,
            "Series of client metrics that are hidden because there are too many.");
    }

    private static void Attach(Meter meter, ClusterNode node, TimeProvider time)
    {
        var started = time.GetTimestamp();
        meter.CreateObservableGauge(
            "fastlog.uptime",
            () => time.GetElapsedTime(started).TotalSeconds,
            "s",
            "Time since the broker became ready.");
        Measurement<int> build = new(
            1,
            new("version", NodeVersion.Release),
            new("commit", NodeVersion.Commit),
            new("runtime", Environment.Version.ToString()),
            new("cluster", node.ClusterId),
            new KeyValuePair<string, object?>("node", node.NodeId));
        meter.CreateObservableGauge(
            "fastlog.build.info", () => build, null, "Build information, in the labels; always 1.");
    }

    private Meter Add(string name)
    {
        var meter = new Meter(new MeterOptions(name) { Scope = this });
        _meters.Add(meter);
        return meter;
    }
}
