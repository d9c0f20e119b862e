using FastLog.Client;
using FastLog.Configs;
using FastLog.Operations;
using FastLog.Operations.Teams;
using FastLog.WebConsole.Sessions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>One config: its value, where that comes from, and its built-in default. 'overridden' is what would
/// apply without this value, if that is known.</summary>
internal sealed record ConfigRow(
    string Name,
    string? Value,
    string? Default,
    Client.ConfigSource Source,
    bool ReadOnly,
    bool Sensitive,
    string? Documentation,
    InheritedValue? Overridden = null);

/// <summary>The configs of brokers, topics, groups and subscriptions to client metrics.</summary>
internal static class ConfigApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/configs/{type}", ListAsync);
        api.MapPatch("/configs/{type}", ChangeAsync);
        api.MapPost("/client-metrics/subscriptions", SubscribeAsync);
        api.MapGet("/rules", ListRulesAsync);
    }

    /// <summary>Lists the configs of a 'broker', 'topic', 'group' or 'client-metrics'; what was set comes first.
    /// </summary>
    public static async Task<Paged<ConfigRow>> ListAsync(
        Session session, string type, string name, [AsParameters] PageQuery query, bool changed = false)
    {
        var (resource, catalog) = Find(type);
        return query.Cut(
            from described in await ConfigOverrides.ReadAsync(session.Admin, resource, name, session.Ended)
            let entry = described.Config
            let definition = catalog.Find(entry.Name)
            let isSet = entry.Source != Client.ConfigSource.Default
            where !changed || ConfigOverrides.IsOwn(resource, name, entry)
                || (isSet && (entry.IsSensitive || entry.Value != definition?.Default))
            orderby !isSet
            select RowOf(entry, definition) with { Overridden = described.Overridden },
            row => row.Name);
    }

    /// <summary>Lists the rules for topics. They are configs of all brokers, and are set like those. 'missing' says
    /// what nodes of Kafka mean for them.</summary>
    public static async Task<Paged<ConfigRow>> ListRulesAsync(Session session, [AsParameters] PageQuery query)
    {
        var (rules, note) = await RulesInForce.ReadAsync(session.Admin, session.Ended);
        var rows = rules.Select(entry => RowOf(entry, BrokerConfigDefinitions.Find(entry.Name)));
        return query.Cut(rows, row => row.Name) with { Missing = note is null ? null : [note] };
    }

    /// <summary>Sets configs; null removes one. A broker without a name means all brokers. Times and sizes may have a
    /// unit, such as 7d or 1.5 GiB.</summary>
    public static async Task<NoContent> ChangeAsync(
        Session session, string type, Dictionary<string, string?> values, string name = "")
    {
        var resource = Find(type).Resource;
        Client.ConfigChange[] changes =
        [
            .. values.Select(entry => entry.Value is null
                ? new Client.ConfigChange(entry.Key, ConfigChangeKind.Delete, null)
                : new(entry.Key, ConfigChangeKind.Set, ConfigAmounts.ToNumber(entry.Key, entry.Value))),
        ];
        if (await MirroredConfigs.FindUndoneAsync(session.Admin, resource, name, changes, session.Ended)
            is [var reason, ..])
        {
            throw new ApiException(StatusCodes.Status409Conflict, $"Nothing was changed, because {reason}.");
        }

        await session.Admin.IncrementalAlterConfigsAsync(resource, name, changes, cancellationToken: session.Ended);
        return TypedResults.NoContent();
    }

    /// <summary>Creates a subscription to client metrics that does not exist yet, with these configs.</summary>
    public static async Task<NoContent> SubscribeAsync(Session session, string name, Dictionary<string, string?> values)
    {
        AccessEntries.CheckName(name);
        ApiException.Require(
            values.Values.Any(value => value is not null), "A subscription needs a config, such as 'metrics'.");
        return (await session.Admin.ListConfigResourcesAsync(session.Ended)).Contains(name)
            ? throw new ApiException(
                StatusCodes.Status409Conflict,
                $"Subscription {name} exists already. Open it under Subscriptions to change it.")
            : await ChangeAsync(session, "client-metrics", values, name);
    }

    private static ConfigRow RowOf(Client.ConfigEntry entry, ConfigDefinition? definition) => new(
        entry.Name,
        entry.Value,
        definition?.Default,
        entry.Source,
        entry.IsReadOnly,
        entry.IsSensitive,
        definition?.Documentation);

    private static (ConfigResourceType Resource, ConfigCatalog Catalog) Find(string type) => type switch
    {
        "broker" => (ConfigResourceType.Broker, BrokerConfigDefinitions.Catalog),
        "topic" => (ConfigResourceType.Topic, TopicConfigDefinitions.Catalog),
        "group" => (ConfigResourceType.Group, GroupConfig.Catalog),
        "client-metrics" => (ConfigResourceType.ClientMetrics, ClientMetricsConfig.Catalog),
        _ => throw new FormatException("The config resource type must be broker, topic, group or client-metrics."),
    };
}
