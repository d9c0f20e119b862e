using FastLog.Broker.Authorization;
using FastLog.Broker.Listeners;
using FastLog.Broker.Requests;
using FastLog.Cluster.Capacity;
using FastLog.Platform;
using FastLog.Security.Authorization;
using static FastLog.Protocol.Messages.DescribeClusterResponse;

namespace FastLog.Broker.Nodes;

/// <summary>Samples a broker with its connections, and answers those who ask what limits it.</summary>
public sealed class CapacityService
{
    private const int CostsMax = 5;
    private const int NameLengthMax = 500;
    private const double Unknown = -1;

    private readonly ClientService _broker;

    public CapacityService(ClientService broker) => (_broker, Monitor) = (broker, new(Sample, broker.Time));

    public CapacityMonitor Monitor { get; }

    /// <summary>Reads the system's counters for some directories. Embedded and simulated brokers have none.</summary>
    public Func<IEnumerable<string>, HostSample> ReadHost { get; set; } = _ => HostSample.Unknown;

    /// <summary>The report, without the topics that the client may not describe.</summary>
    public async Task<CapacityFigures> DescribeAsync(RequestContext context, int windowMs)
    {
        // A sample walks all logs and connections, which a socket's thread has no time for.
        var figures = new CapacityFigures();
        await NodeEnvironment.Current.Run(() => Fill(figures, Monitor.Report(windowMs / 1000.0), context))
            .ConfigureAwait(false);
        return figures;
    }

    private static void Fill(CapacityFigures figures, CapacityReport report, RequestContext context)
    {
        (figures.Seconds, figures.Summary) = (report.Seconds, report.Summary);
        figures.Nearest = report.Nearest?.Kind ?? "";
        figures.Bytes = report.Seconds > 0 ? report.BytesPerSecond : Unknown;
        figures.PeakBytes = report.PeakBytesPerSecond ?? Unknown;
        figures.Advice.AddRange(report.Advice);
        figures.Resources.AddRange(report.Resources.Concat(report.Steps).Select(resource => new ResourceFigures
        {
            Kind = resource.Kind,
            Name = resource.Name,
            Busy = resource.Busy ?? Unknown,
            Load = resource.Load ?? Unknown,
            Detail = resource.Detail,
        }));
        figures.Topics.AddRange(report.Topics
            .Where(topic => context.Allows(AclOperation.Describe, AclResourceType.Topic, topic.Name))
            .Take(CostsMax)
            .Select(topic => Describe(topic, Unknown)));
        figures.Clients.AddRange(report.Clients.Take(CostsMax).Select(one => Describe(one, one.Work.Requests)));
    }

    // A client id may be as long as a string of the protocol, and its name here is longer.
    private static CostFigures Describe(Cost cost, double requests) => new()
    {
        Name = cost.Name[..Math.Min(cost.Name.Length, NameLengthMax)],
        Share = cost.Share,
        ReceivedBytes = cost.Work.ReceivedBytes,
        SentBytes = cost.Work.SentBytes,
        Batches = cost.Work.Batches,
        Requests = requests,
        Advice = cost.Advice,
    };

    private NodeSample Sample(double atSeconds)
    {
        var sample = NodeSample.Read(_broker.Node, atSeconds, ReadHost);
        foreach (var connection in _broker.Listener.Sockets.Connections)
        {
            if (connection is { HasProved: true, State: ConnectionState state })
            {
                sample.Connections[connection.Id] = (
                    new ClientName(state.ClientId, state.Principal.Name, state.AddressOf(connection)),
                    new Work(state.BatchesBytes, state.BatchesCount, connection.BytesSent, state.RequestsCount));
            }
        }

        return sample;
    }
}
