using System.Globalization;
using System.Text.RegularExpressions;
using FastLog.Client;
using FastLog.Operations.Presence;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Operations.Restarts;

/// <summary>What tells one process of a node from the next. Null means unknown.</summary>
public sealed partial record NodeProcess
{
    /// <summary>The random id that the process has registered with. Brokers of 0.9.0 do not pass it on.</summary>
    public Guid? IncarnationId { get; init; }

    /// <summary>The build that it has registered with. Kafka registers none.</summary>
    public string? Version { get; init; }

    /// <summary>A broker's epoch, which is the offset of its registration in the metadata log. It is known while that
    /// registration is among the recent events.</summary>
    public long? Epoch { get; init; }

    /// <summary>The time of that event, on the active controller's clock.</summary>
    public long? StartedMs { get; init; }

    /// <summary>An offset that the metadata log had reached when this process was seen.</summary>
    public long SeenAtOffset { get; init; }

    /// <summary>Asks the running brokers about the processes of all nodes.</summary>
    /// <returns>A function that gives the process of a node id.</returns>
    /// <exception cref="KafkaException">No broker answers.</exception>
    public static async Task<Func<int, NodeProcess>> ReadAsync(
        AdminClient admin, Attendance attendance, CancellationToken cancellationToken)
    {
        var asked = attendance.Brokers.Where(broker => attendance.StatusOf(broker) == BrokerStatus.Running)
            .Select(broker => admin.TryDescribeProcessesAsync(broker.Endpoint, cancellationToken));
        var answers = (await Task.WhenAll(asked).ConfigureAwait(false)).OfType<DescribeClusterResponse>()
            .Where(answer => answer.ErrorCode == ErrorCode.None).ToList();
        return answers.Count > 0
            ? id => Of(id, answers) with { SeenAtOffset = attendance.Quorum?.HighWatermark ?? long.MaxValue }
            : throw new KafkaException(ErrorCode.RequestTimedOut, "no broker has described the nodes in time");
    }

    /// <summary>Whether this is proved to be a later process than one that was seen running.</summary>
    public bool Replaces(NodeProcess earlier) => IncarnationId is not null && earlier.IncarnationId is not null
        ? IncarnationId != earlier.IncarnationId
        : (Version is not null && earlier.Version is not null && Version != earlier.Version)
            || (Epoch >= earlier.SeenAtOffset && Epoch != earlier.Epoch);

    internal static NodeProcess Of(int id, IReadOnlyList<DescribeClusterResponse> answers)
    {
        var build = answers.SelectMany(answer => answer.Builds).Where(one => one.NodeId == id)
            .OrderBy(one => one.IncarnationId == Guid.Empty).FirstOrDefault();
        var registered = answers.SelectMany(answer => answer.Events).Where(one => one.Kind == "broker-registered")
            .Select(one => (one.TimeMs, Registration().Match(one.Text).Groups))
            .Where(one => one.Groups["id"].Value == id.ToString(CultureInfo.InvariantCulture))
            .Select(one => new NodeProcess
            {
                Epoch = long.Parse(one.Groups["epoch"].Value, CultureInfo.InvariantCulture),
                StartedMs = one.TimeMs,
            })
            .MaxBy(one => one.Epoch);
        return (registered ?? new()) with
        {
            IncarnationId = build?.IncarnationId == Guid.Empty ? null : build?.IncarnationId,
            Version = build?.SoftwareVersion,
        };
    }

    [GeneratedRegex(@"\ABroker (?<id>[0-9]+) registered with epoch (?<epoch>[0-9]{1,18})\z")]
    private static partial Regex Registration();
}
