using System.Collections.Concurrent;
using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Iceberg.State;
using FastLog.Operations.Mirrors;
using FastLog.Operations.Presence;
using FastLog.Operations.Zones;

namespace FastLog.Server.Commands.Health;

/// <summary>Asks a cluster for its <see cref="ClusterFacts"/>, once. A question that is not answered becomes a failed
/// check, and the others go on.</summary>
internal sealed class FactFinder(AdminClient admin, Attendance attendance, CancellationToken cancellationToken)
{
    private readonly ConcurrentQueue<HealthCheck> _unanswered = new();

    public async Task<ClusterFacts> ReadAsync()
    {
        // The brokers come first: a question for the controller can hold up the connection that it is asked on.
        var brokers = await Task.WhenAll(attendance.Brokers
            .Where(broker => !broker.IsFenced && attendance.HasAnswered(broker.NodeId))
            .Select(broker => ReadBrokerAsync(broker.NodeId))).ConfigureAwait(false);
        var facts = new ClusterFacts(attendance)
        {
            Brokers = brokers,
            Configs = await ReadConfigsAsync([.. brokers.Where(one => one.Failure is null).Select(one => one.Id)])
                .ConfigureAwait(false),
        };
        facts = attendance.IsStale
            ? facts with { Partitions = await AskAsync("partitions", ReadLastPartitionsAsync()).ConfigureAwait(false) }
            : await AddCurrentAsync(facts).ConfigureAwait(false);
        return facts with { Checks = [.. facts.Checks, .. _unanswered] };
    }

    // For what a user may lack the right to, or a broker be too old for, while all other checks work.
    private static async Task<T?> TryAsync<T>(Task<T> answer)
        where T : class
    {
        try
        {
            return await answer.ConfigureAwait(false);
        }
        catch (KafkaException)
        {
            return null;
        }
    }

    /// <summary>Adds what takes a controller, leaders or coordinators, and so would only time out without them.
    /// </summary>
    private async Task<ClusterFacts> AddCurrentAsync(ClusterFacts facts)
    {
        List<HealthCheck> checks = [];
        if (attendance.Quorum is not null)
        {
            var balancing = admin.DescribeBalancingAsync(cancellationToken);
            facts = facts with { Balancing = await AskAsync("balancing", balancing).ConfigureAwait(false) };
            var listing = await AskAsync("mirror", admin.ListMirrorsAsync(cancellationToken)).ConfigureAwait(false);
            checks.AddRange(listing?.Mirrors.Select(MirrorStatus.Of).Select(MirrorChecks.Of) ?? []);
        }

        if (await AskAsync("partitions", ReadPartitionsAsync()).ConfigureAwait(false) is { } partitions)
        {
            var preferences = TopicPreferences.CheckAsync(admin, attendance.Brokers, cancellationToken);
            var unmet = await AskAsync(PreferenceChecks.Name, preferences).ConfigureAwait(false);
            facts = facts with { Partitions = partitions, UnmetPreferences = unmet };
            if (partitions.ContainsKey(TableLedger.Topic))
            {
                checks.AddRange(await TableChecks.ReadAsync(admin, cancellationToken).ConfigureAwait(false));
            }
        }

        if (facts.Configs.Values.Any(DeadLetterChecks.Apply))
        {
            var unsigned = await TryAsync(admin.ListGroupsWithoutAuthorAsync(cancellationToken)).ConfigureAwait(false);
            checks.AddRange(DeadLetterChecks.Of(unsigned));
        }

        var groups = GroupChecks.ReadAsync(admin, cancellationToken);
        checks.AddRange(await AskAsync(GroupChecks.Name, groups).ConfigureAwait(false) ?? []);
        return facts with { Checks = checks };
    }

    // Any broker's own file can give one replica to the topics that are created through it.
    private async Task<Dictionary<int, IReadOnlyList<ConfigEntry>>> ReadConfigsAsync(List<int> ids)
    {
        var answers = await Task.WhenAll(ids.Select(id => TryAsync(
            admin.DescribeConfigsAsync(ConfigResourceType.Broker, $"{id}", cancellationToken)))).ConfigureAwait(false);
        return ids.Zip(answers).Where(one => one.Second is not null).ToDictionary(one => one.First, one => one.Second!);
    }

    private async Task<BrokerFacts> ReadBrokerAsync(int id)
    {
        IReadOnlyList<LogDirectoryDescription> directories;
        try
        {
            directories = await admin.DescribeLogDirsAsync(id, null, cancellationToken).ConfigureAwait(false);
        }
        catch (KafkaException e)
        {
            return new(id) { Failure = e };
        }

        return new(id)
        {
            Directories = directories,
            Troubles = await AskAsync("damaged-replicas", admin.ListReplicaTroublesAsync(id, cancellationToken))
                .ConfigureAwait(false) ?? [],
            Ailments = await AskAsync("ailments", admin.ListAilmentsAsync(id, cancellationToken))
                .ConfigureAwait(false) ?? [],
            Damage = await AskAsync("damaged-records", admin.DescribeDamageAsync(id, cancellationToken))
                .ConfigureAwait(false) ?? new([]),
            StoreProblem = await AskAsync(
                "remote-storage", admin.DescribeRemoteStorageProblemAsync(id, cancellationToken)).ConfigureAwait(false),
            Throttles = await AskAsync(LimitChecks.ThrottleName, admin.ListThrottlesAsync(id, cancellationToken))
                .ConfigureAwait(false) ?? [],
            Capacity = await TryAsync(admin.DescribeCapacityAsync(id, LimitChecks.WindowMs, cancellationToken))
                .ConfigureAwait(false),
        };
    }

    private async Task<IReadOnlyDictionary<string, IReadOnlyList<PartitionState>>> ReadPartitionsAsync()
    {
        var topics = await admin.ListTopicsAsync(cancellationToken).ConfigureAwait(false);
        return await PartitionState.ReadAsync(admin, topics, cancellationToken).ConfigureAwait(false);
    }

    private async Task<Dictionary<string, IReadOnlyList<PartitionState>>> ReadLastPartitionsAsync() =>
        (await admin.ListTopicsAsync(cancellationToken).ConfigureAwait(false)).ToDictionary(
            topic => topic.Name,
            IReadOnlyList<PartitionState> (topic) => [.. topic.Partitions.Select(one => new PartitionState(one))]);

    private async Task<T?> AskAsync<T>(string name, Task<T> answer)
        where T : class?
    {
        try
        {
            return await answer.ConfigureAwait(false);
        }
        catch (KafkaException e)
        {
            _unanswered.Enqueue(Unanswered.Check(name, e));
            return default;
        }
    }
}
