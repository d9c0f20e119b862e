using FastLog.Client;
using FastLog.Server.Commands.Clients;
using FastLog.Server.Commands.Health;

namespace FastLog.Server.Commands.Debugging;

/// <summary>What a bundle has of the whole cluster, as far as its brokers answer and the user may ask.</summary>
internal static class ClusterAnswers
{
    private const int AnswerTimeoutMs = 10_000;

    /// <summary>Adds it.</summary>
    public static async Task AddAsync(Bundle bundle, ClientOptions options, CancellationToken cancellation)
    {
        await using var admin = new AdminClient(
            options with { RequestTimeoutMs = AnswerTimeoutMs, ApiTimeoutMs = AnswerTimeoutMs });
        IReadOnlyList<BrokerDescription> brokers = [];
        var hasBrokers = await bundle.AddAsync("cluster/brokers.json", async () =>
            brokers = await admin.DescribeBrokersAsync(cancellation).ConfigureAwait(false)).ConfigureAwait(false);
        if (!hasBrokers)
        {
            return;
        }

        await bundle.AddAsync("cluster/health.json", () => ClusterHealthCommand.CheckAsync(options, cancellation))
            .ConfigureAwait(false);
        await bundle.AddAsync("cluster/quorum.json", () => admin.DescribeQuorumAsync(cancellation))
            .ConfigureAwait(false);
        await bundle.AddAsync("cluster/features.json", () => admin.DescribeFeaturesAsync(cancellation))
            .ConfigureAwait(false);
        await bundle.AddAsync("cluster/topics.json", () => admin.ListTopicsAsync(cancellation)).ConfigureAwait(false);
        await bundle.AddAsync("cluster/groups.json", () => admin.ListGroupsAsync(cancellationToken: cancellation))
            .ConfigureAwait(false);
        await bundle.AddAsync("cluster/clients.json", () => ClientList.ReadAsync(admin, [], cancellation))
            .ConfigureAwait(false);
        foreach (var id in brokers.Where(broker => !broker.IsFenced).Select(broker => broker.NodeId))
        {
            var folder = $"cluster/broker-{id}";
            await bundle.AddAsync($"{folder}/configs.properties", () => ConfigsAsync(id)).ConfigureAwait(false);
            await bundle.AddAsync($"{folder}/log-dirs.json", () => admin.DescribeLogDirsAsync(id, null, cancellation))
                .ConfigureAwait(false);
            await bundle.AddAsync($"{folder}/recent.log", () => TextAsync(admin.ListLogLinesAsync(id, cancellation)))
                .ConfigureAwait(false);
            await bundle.AddAsync(
                $"{folder}/disk-limits.log",
                () => TextAsync(admin.ListDiskLimitLinesAsync(id, cancellation))).ConfigureAwait(false);
        }

        async Task<string> ConfigsAsync(int id)
        {
            var configs = await admin.DescribeConfigsAsync(ConfigResourceType.Broker, $"{id}", cancellation)
                .ConfigureAwait(false);
            return string.Join('\n', configs.Where(config => config.Source != ConfigSource.Default)
                .GroupBy(config => config.Source)
                .Select(same => $"# {same.Key}\n" + Redaction.Show(same.Select(config =>
                    KeyValuePair.Create(config.Name, config.IsSensitive ? Redaction.Hidden : config.Value ?? "")))));
        }

        static async Task<string> TextAsync(Task<IReadOnlyList<string>> asked) =>
            await asked.ConfigureAwait(false) is { Count: > 0 } lines
                ? string.Join('\n', lines) + "\n"
                : throw new IOException("the broker cannot send its log lines: it is Kafka or an older FastLog");
    }
}
