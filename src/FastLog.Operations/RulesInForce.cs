using System.Globalization;
using FastLog.Client;

namespace FastLog.Operations;

/// <summary>The rules for topics. The active controller enforces them, but only brokers can be asked.</summary>
/// <param name="Rules">All rules, also those that are not set; none if no broker that counts knows rules.</param>
/// <param name="Note">What nodes of Kafka or of an earlier release mean for them; null if there are none.</param>
public sealed record RulesInForce(IReadOnlyList<ConfigEntry> Rules, string? Note)
{
    private const string Others = "Kafka or an earlier FastLog";

    /// <summary>Asks the brokers.</summary>
    /// <exception cref="KafkaException">No broker answers, or the user may not describe the cluster's configs.
    /// </exception>
    public static async Task<RulesInForce> ReadAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        var brokers = (await admin.DescribeClusterAsync(cancellationToken).ConfigureAwait(false)).Brokers;
        var answers = await Task.WhenAll(brokers.Select(ReadOneAsync)).ConfigureAwait(false);
        var configs = brokers.Zip(answers).Where(one => one.Second is not null)
            .ToDictionary(one => one.First.NodeId, one => one.Second!);
        var quorum = configs.Values.All(AreKnownTo)
            ? null
            : await BestEffort.ReadAsync(admin.DescribeQuorumAsync, cancellationToken).ConfigureAwait(false);
        return Of(configs, quorum?.LeaderId);

        async Task<IReadOnlyList<ConfigEntry>?> ReadOneAsync(BrokerMetadata broker, int index) => index == 0
            ? await AskAsync(broker, cancellationToken).ConfigureAwait(false)
            : await BestEffort.ReadAsync(token => AskAsync(broker, token), cancellationToken).ConfigureAwait(false);

        // What is described for all brokers lacks the defaults and the values of the properties file.
        Task<IReadOnlyList<ConfigEntry>> AskAsync(BrokerMetadata broker, CancellationToken token) =>
            admin.DescribeConfigsAsync(
                ConfigResourceType.Broker, broker.NodeId.ToString(CultureInfo.InvariantCulture), token);
    }

    /// <summary>Whether the broker with these configs knows rules, as FastLog does since 0.9.0. One that does not know
    /// a stored key shows it as a secret.</summary>
    public static bool AreKnownTo(IReadOnlyList<ConfigEntry> configs) =>
        configs.Any(one => IsRule(one) && !one.IsSensitive);

    /// <summary>Judges the configs of the brokers that have answered.</summary>
    internal static RulesInForce Of(IReadOnlyDictionary<int, IReadOnlyList<ConfigEntry>> brokers, int? activeId)
    {
        var active = activeId is { } id ? brokers.GetValueOrDefault(id) : null;
        var source = active ?? brokers.Values.FirstOrDefault(AreKnownTo);
        if (source is not null && AreKnownTo(source))
        {
            return new(
                [.. source.Where(one => IsRule(one) && !one.IsSensitive)],
                brokers.Values.All(AreKnownTo)
                    ? null
                    : $"some brokers run {Others}, so the rules hold only while the active controller knows them"
                        + (active is null ? "" : $"; node {activeId} does"));
        }

        var stored = string.Join(
            ", ",
            brokers.Values.SelectMany(configs => configs)
                .Where(one => IsRule(one) && one.Source == ConfigSource.DynamicDefaultBroker)
                .Select(one => one.Name).Distinct());
        return new([], (active, stored) switch
        {
            (not null, _) => $"this cluster enforces no rules now: its active controller, node {activeId}, runs "
                + Others + (stored is "" ? "" : $"; these are stored: {stored}"),
            (_, "") => $"no rules are stored, and the brokers that answer run {Others}",
            _ => $"the brokers that answer run {Others}, and hide the values of these rules: {stored}; an active "
                + "controller that runs FastLog 0.9.0 or later enforces them",
        });
    }

    private static bool IsRule(ConfigEntry config) =>
        config.Name.StartsWith(Configs.TopicPolicy.Prefix, StringComparison.Ordinal);
}
