using System.CommandLine;
using System.Diagnostics;
using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Iceberg.State;
using FastLog.Operations.Mirrors;
using FastLog.Operations.Zones;

namespace FastLog.Server.Commands.Health;

/// <summary><c>fastlog cluster health</c>: checks quorum, brokers, partitions and disks.</summary>
internal static class ClusterHealthCommand
{
    /// <summary>What to do when the cluster does not answer a question about its state.</summary>
    public const string UnansweredAdvice = "Check that the nodes run, and that this user has Describe on the cluster, "
        + "and Describe and DescribeConfigs on all topics.";

    private const int AnswerTimeoutMs = 10_000;

    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var wait = new Option<uint?>("--wait")
        {
            Description = "Repeat the checks until all pass, for at most this long. Useful for rolling restarts. "
                + "Warnings about Iceberg tables, stored configs, backlogs and saturated disks are shown, but "
                + "count as passed.",
            HelpName = "SECONDS",
        };
        var json = ClientCommand.Json();
        var command = new Command("health", "Check the quorum, brokers, partitions and disks, and say what to do.")
        {
            wait, ClientCommand.BootstrapServer(), json,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var (started, seconds) = (Stopwatch.GetTimestamp(), parsed.GetValue(wait) ?? 0);
            var options = ClientCommand.Options(parsed);
            try
            {
                var report = await CheckAsync(options, cancellationToken).ConfigureAwait(false);
                while (!AllowsRestart(report) && Stopwatch.GetElapsedTime(started).TotalSeconds < seconds)
                {
                    await Task.Delay(LookPeriod, cancellationToken).ConfigureAwait(false);
                    report = await CheckAsync(options, cancellationToken).ConfigureAwait(false);
                }

                var exitCode = report.Write(parsed.GetValue(json));
                return parsed.GetValue(wait) is not null && AllowsRestart(report) ? 0 : exitCode;
            }
            catch (OperationCanceledException)
            {
                // Exit code 0 would have a script go on and stop the next broker.
                return CommandLine.Fail("interrupted before all checks passed", CommandLine.FailedExitCode);
            }
        });
        return command;
    }

    /// <summary>Checks once. A question that is not answered is a failed check, and the others go on.</summary>
    public static async Task<CheckReport> CheckAsync(ClientOptions options, CancellationToken cancellationToken)
    {
        await using var admin = new AdminClient(
            options with { RequestTimeoutMs = AnswerTimeoutMs, ApiTimeoutMs = AnswerTimeoutMs });
        List<HealthCheck> checks = [];
        if (await AskAsync("brokers", admin.DescribeBrokersAsync(cancellationToken)).ConfigureAwait(false)
            is not { } brokers)
        {
            return CheckReport.Of(checks);
        }

        var causes = new Causes();
        checks.Add(ClusterChecks.Brokers(brokers, causes));
        var quorum = await AskAsync("quorum", admin.DescribeQuorumAsync(cancellationToken)).ConfigureAwait(false);
        if (quorum is not null)
        {
            var balancing = admin.DescribeBalancingAsync(cancellationToken);
            checks.AddRange(BalanceChecks.Of(brokers, await AskAsync("balancing", balancing).ConfigureAwait(false)));
            var listing = await AskAsync("mirror", admin.ListMirrorsAsync(cancellationToken)).ConfigureAwait(false);
            checks.AddRange(listing?.Mirrors.Select(MirrorStatus.Of).Select(MirrorChecks.Of) ?? []);
        }

        // Quorum and partitions are judged last, when all is known that may explain them.
        var partitions = await AskAsync("partitions", ReadPartitionsAsync()).ConfigureAwait(false);
        var partitionsIndex = checks.Count;
        List<UnmetPreference>? unmet = null;
        if (partitions is not null)
        {
            var preferences = TopicPreferences.CheckAsync(admin, brokers, cancellationToken);
            unmet = await AskAsync(PreferenceChecks.Name, preferences).ConfigureAwait(false);
            if (partitions.ContainsKey(TableLedger.Topic))
            {
                checks.AddRange(await TableChecks.ReadAsync(admin, cancellationToken).ConfigureAwait(false));
            }
        }

        List<ReplicaTrouble> troubles = [];
        HashSet<NodeAilment> ailments = [];
        List<DamagedRecords> damage = [];
        List<string> unloaded = [];
        List<UploadFacts> uploads = [];
        IReadOnlyList<ConfigEntry>? configs = null;
        foreach (var broker in brokers.Where(broker => !broker.IsFenced))
        {
            var asked = admin.DescribeLogDirsAsync(broker.NodeId, null, cancellationToken);
            if (await AskAsync("log-directories", asked).ConfigureAwait(false) is { } directories)
            {
                var journal = ClusterChecks.Journal(broker.NodeId, directories);
                checks.AddRange(directories.Select(ClusterChecks.Directory).Append(journal).OfType<HealthCheck>()
                    .Select(check => check.Status == HealthStatus.Failed ? causes.Add(check, broker.NodeId) : check));
                checks.AddRange(directories.SelectMany(
                    one => JournalAdvice.Check($"{one.Path} of broker {one.BrokerId}", one.JournalGainPercent)));
                var listed = admin.ListReplicaTroublesAsync(broker.NodeId, cancellationToken);
                troubles.AddRange(await AskAsync("damaged-replicas", listed).ConfigureAwait(false) ?? []);
                var seen = admin.ListAilmentsAsync(broker.NodeId, cancellationToken);
                ailments.UnionWith(await AskAsync("ailments", seen).ConfigureAwait(false) ?? []);
                var described = admin.DescribeDamageAsync(broker.NodeId, cancellationToken);
                var found = await AskAsync("damaged-records", described).ConfigureAwait(false);
                damage.AddRange(found?.Ranges ?? []);
                unloaded.AddRange(found?.CoordinatorProblems.Select(one => $"on broker {broker.NodeId}, {one}") ?? []);
                var failing = admin.DescribeRemoteStorageProblemAsync(broker.NodeId, cancellationToken);
                var problem = await AskAsync("remote-storage", failing).ConfigureAwait(false);
                uploads.Add(ClusterChecks.Uploads(broker.NodeId, problem, directories));
                configs ??= await ReadConfigsAsync(admin, broker.NodeId, cancellationToken).ConfigureAwait(false);
            }
            else
            {
                var reason = $"node {broker.NodeId} does not report its disks: {checks[^1].Reason}";
                checks[^1] = causes.Add(checks[^1] with { Reason = reason }, broker.NodeId);
            }
        }

        checks.AddRange(ClusterChecks.Replicas(troubles));
        checks.AddRange(ailments.Select(ailment => ClusterChecks.OfAilment(ailment, uploads, causes)).Distinct());
        checks.InsertRange(partitionsIndex, PreferenceChecks.Of(unmet, causes));
        checks.InsertRange(partitionsIndex, partitions is null ? [] : ClusterChecks.Partitions(partitions, causes));
        checks.InsertRange(1, quorum is null ? [] : [ClusterChecks.Quorum(quorum, causes)]);
        checks.AddRange(ClusterChecks.Damage(damage));
        checks.AddRange(CoordinatorHealth.Check(unloaded));
        checks.AddRange(UploadFacts.Check(uploads));
        checks.AddRange(ClusterChecks.NewTopics(brokers.Count, configs ?? []));
        return CheckReport.Of([.. BacklogCheck.WithoutDenied(checks)]);

        async Task<IReadOnlyDictionary<string, IReadOnlyList<PartitionState>>> ReadPartitionsAsync()
        {
            var topics = await admin.ListTopicsAsync(cancellationToken).ConfigureAwait(false);
            return await PartitionState.ReadAsync(admin, topics, cancellationToken).ConfigureAwait(false);
        }

        async Task<T?> AskAsync<T>(string name, Task<T> answer)
            where T : class?
        {
            try
            {
                return await answer.ConfigureAwait(false);
            }
            catch (KafkaException e)
            {
                checks.Add(HealthCheck.Failed(name, e.Message, UnansweredAdvice));
                return default;
            }
        }
    }

    // These warnings can last for days, and say nothing about whether the next broker may stop.
    private static bool AllowsRestart(CheckReport report) =>
        report.Checks.All(check => check.Status == HealthStatus.Ok
            || check.Name is TableChecks.Name or StoredConfigsCheck.Name or SaturationCheck.Name
            || BacklogCheck.FindAdvice(check.Name) is not null);

    // A user who may describe the cluster and not its configs gets all other checks.
    private static async Task<IReadOnlyList<ConfigEntry>> ReadConfigsAsync(
        AdminClient admin, int brokerId, CancellationToken cancellationToken)
    {
        try
        {
            return await admin.DescribeConfigsAsync(ConfigResourceType.Broker, $"{brokerId}", cancellationToken)
                .ConfigureAwait(false);
        }
        catch (KafkaException)
        {
            return [];
        }
    }
}
