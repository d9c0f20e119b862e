using FastLog.Client;
using FastLog.Configs;
using FastLog.Operations;
using FastLog.WebConsole.Sessions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>One config: its value, where that comes from, and its default.</summary>
internal sealed record ConfigRow(
    string Name,
    string? Value,
    string? Default,
    Client.ConfigSource Source,
    bool ReadOnly,
    bool Sensitive,
    string? Documentation);

/// <summary>The configs of brokers, topics, groups and subscriptions to client metrics.</summary>
internal static class ConfigApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/configs/{type}", ListAsync);
        api.MapPatch("/configs/{type}", ChangeAsync);
        api.MapGet("/rules", ListRulesAsync);
    }

    /// <summary>Lists the configs of a 'broker', 'topic', 'group' or 'client-metrics'; what was set comes first.
    /// </summary>
    public static async Task<Paged<ConfigRow>> ListAsync(
        Session session, string type, string name, [AsParameters] PageQuery query, bool changed = false)
    {
        var (resource, catalog) = Find(type);
        return query.Cut(
            from entry in await session.Admin.DescribeConfigsAsync(resource, name, session.Ended)
            let definition = catalog.Find(entry.Name)
            let isSet = entry.Source != Client.ConfigSource.Default
            where !changed || (isSet && (entry.IsSensitive || entry.Value != definition?.Default))
            orderby !isSet
            select RowOf(entry, definition),
            row => row.Name);
    }

    /// <summary>Lists the rules for topics. They are configs of all brokers, and are set like those.</summary>
    public static async Task<Paged<ConfigRow>> ListRulesAsync(Session session, [AsParameters] PageQuery query) =>
        query.Cut(
            from entry in await RulesInForce.ReadAsync(session.Admin, session.Ended)
            select RowOf(entry, BrokerConfigDefinitions.Find(entry.Name)),
            row => row.Name);

    /// <summary>Sets configs; null removes one. A broker without a name means all brokers.</summary>
    public static async Task<NoContent> ChangeAsync(
        Session session, string type, Dictionary<string, string?> values, string name = "")
    {
        await session.Admin.IncrementalAlterConfigsAsync(
            Find(type).Resource,
            name,
            [
                .. values.Select(entry => new Client.ConfigChange(
                    entry.Key, entry.Value is null ? ConfigChangeKind.Delete : ConfigChangeKind.Set, entry.Value)),
            ],
            cancellationToken: session.Ended);
        return TypedResults.NoContent();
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
