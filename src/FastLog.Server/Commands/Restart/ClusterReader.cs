using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Operations.Presence;
using FastLog.Operations.Restarts;
using FastLog.Protocol;
using FastLog.Server.Commands.Health;

namespace FastLog.Server.Commands.Restart;

/// <summary>Asks a cluster for its <see cref="ClusterState"/>, with the checks of <c>safe-to-stop</c>.</summary>
internal sealed class ClusterReader(ClientOptions options)
{
    /// <summary>Where the cluster is. It has all brokers once they are known, because the one that the operator has
    /// named is restarted too.</summary>
    public ClientOptions Options { get; private set; } = options;

    public async Task<ClusterState> ReadAsync(CancellationToken cancellationToken)
    {
        var state = await ClusterProbe.RunAsync(Options, AskAsync, Unknown, cancellationToken).ConfigureAwait(false);
        var known = state.Nodes.Where(node => node is { IsBroker: true, IsRunning: true })
            .Select(node => $"{node.Address}");
        var servers = Options.BootstrapServers.Split(',').Union(known);
        Options = Options with { BootstrapServers = string.Join(',', servers) };
        return state;
    }

    /// <summary>The same, and whether topics are hidden from the operator.</summary>
    public async Task<ClusterState> ReadForPlanAsync(CancellationToken cancellationToken)
    {
        var state = await ReadAsync(cancellationToken).ConfigureAwait(false);
        return state.Problem is not null ? state : await ClusterProbe.RunAsync(
            Options,
            async (admin, attendance, token) => state with
            {
                HasHiddenTopics = await HasHiddenTopicsAsync(admin, attendance, token).ConfigureAwait(false),
            },
            Unknown,
            cancellationToken).ConfigureAwait(false);
    }

    // The list of topics silently leaves out those without Describe. Log directories show all of them to anyone who
    // may describe the cluster.
    private static async Task<bool> HasHiddenTopicsAsync(
        AdminClient admin, Attendance attendance, CancellationToken cancellationToken)
    {
        var asked = attendance.Brokers.Where(broker => attendance.StatusOf(broker) == BrokerStatus.Running)
            .Select(broker => admin.DescribeLogDirsAsync(broker.NodeId, null, cancellationToken));
        var stored = (await Task.WhenAll(asked).ConfigureAwait(false)).SelectMany(directories => directories)
            .SelectMany(directory => directory.Replicas).Select(replica => replica.Partition.Topic);
        var listed = await admin.ListTopicsAsync(cancellationToken).ConfigureAwait(false);
        foreach (var name in stored.Except(listed.Select(topic => topic.Name)))
        {
            try
            {
                await admin.DescribeTopicAsync(name, cancellationToken).ConfigureAwait(false);
            }
            catch (KafkaException e) when (e.ErrorCode == ErrorCode.TopicAuthorizationFailed)
            {
                return true;
            }
            catch (KafkaException e) when (e.ErrorCode == ErrorCode.UnknownTopicOrPartition)
            {
                // The topic has just been deleted.
            }
        }

        return false;
    }

    private static ClusterState Unknown(KafkaException failure) => Unknown(Unanswered.Check("cluster", failure));

    private static ClusterState Unknown(HealthCheck check) =>
        ClusterState.Unknown($"{check.Reason.TrimEnd('.')}. {check.Advice}");

    private static async Task<ClusterState> AskAsync(
        AdminClient admin, Attendance attendance, CancellationToken cancellationToken)
    {
        if (PresenceChecks.NoController(attendance, new Causes()) is { } lost)
        {
            return Unknown(lost);
        }

        if (attendance.Quorum is not { } quorum)
        {
            return Unknown(PresenceChecks.Undescribed(attendance.QuorumFailure!));
        }

        var processOf = await NodeProcess.ReadAsync(admin, attendance, cancellationToken).ConfigureAwait(false);
        var topics = await admin.ListTopicsAsync(cancellationToken).ConfigureAwait(false);
        var partitions = await PartitionState.ReadAsync(admin, topics, cancellationToken).ConfigureAwait(false);
        int[] ids = [.. attendance.Brokers.Select(broker => broker.NodeId).Union(attendance.VoterIds).Order()];
        return new(
            [.. ids.Select(id => StateOf(id, attendance, quorum, partitions) with { Process = processOf(id) })],
            quorum.LeaderId)
        {
            TimeMs = quorum.Voters.Max(voter => voter.LastFetchMs),
            UnlistedIds = [.. quorum.Observers.Select(observer => observer.NodeId).Except(ids)],
        };
    }

    private static NodeState StateOf(
        int id,
        Attendance attendance,
        QuorumDescription quorum,
        IReadOnlyDictionary<string, IReadOnlyList<PartitionState>> topics)
    {
        var broker = attendance.Brokers.FirstOrDefault(one => one.NodeId == id);
        var voter = quorum.Voters.FirstOrDefault(one => one.NodeId == id);
        var listeners = quorum.Nodes.Where(node => node.NodeId == id).SelectMany(node => node.Listeners);
        var stop = StopChecks.Of(id, attendance);
        HealthCheck[] checks = [stop.Quorum(quorum), .. stop.Partitions(topics)];
        var held = topics.Values.SelectMany(partitions => partitions)
            .Where(one => one.Partition.Replicas.Contains(id) && !one.AddingReplicas.Contains(id)).ToList();
        var behindCount = held.Count(one => one.Partition.LeaderId < 0 || !one.Partition.Isr.Contains(id));
        return new(id, broker?.Endpoint ?? listeners.Select(one => (BrokerEndpoint?)one.Endpoint).FirstOrDefault())
        {
            IsBroker = broker is not null,
            IsVoter = voter is not null,
            IsRunning = broker is not null
                ? attendance.StatusOf(broker) == BrokerStatus.Running
                : !attendance.MissingVoters.Contains(id) && StopChecks.IsRecent(quorum, voter!, voter!.LastFetchMs),
            Lag = behindCount > 0 ? $"it is not in sync in {behindCount} of its {Plural.Partitions(held.Count)}"
                : voter is not null && !StopChecks.IsRecent(quorum, voter, voter.LastCaughtUpMs)
                    ? "it lacks the newest metadata"
                : null,
            Obstacle = ReasonsFor(HealthStatus.Failed),
            Outage = ReasonsFor(HealthStatus.Warning),
        };

        string? ReasonsFor(HealthStatus status) => checks.Any(check => check.Status == status)
            ? string.Join("; ", checks.Where(check => check.Status == status).Select(check => check.Reason))
            : null;
    }
}
