using FastLog.Operations.Usage;
using FastLog.WebConsole.Browsing;
using FastLog.WebConsole.Sessions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>A page of usage. The load of 'unknownBrokers' is not in it. With 'hidesOtherUsers', the user may not
/// describe the cluster, and sees only their own clients.</summary>
internal sealed record UsagePage(
    Paged<UsageRow> Rows, IReadOnlyList<UnknownBroker> UnknownBrokers, bool HidesOtherUsers);

/// <summary>Who causes the load now.</summary>
internal static class UsageApi
{
    private const int KeysMax = 20;

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/top", ListAsync);
        api.MapGet("/top/keys", SampleAsync);
    }

    /// <summary>Lists the present load by topic, partition, user or client, the heaviest first.</summary>
    public static async Task<UsagePage> ListAsync(
        Session session,
        [AsParameters] UsageQuery query,
        [AsParameters] PageQuery page,
        CancellationToken cancellationToken)
    {
        ApiException.Require(Enum.IsDefined(query.By) && Enum.IsDefined(query.Sort), "'by' or 'sort' is unknown.");
        var usage = await ClusterUsage.ReadAsync(session.Admin, query, cancellationToken);
        return new(
            page.Cut(usage.Rows, row => row.Topic ?? $"{row.User} {row.ClientId} {row.Host}"),
            usage.UnknownBrokers,
            usage.HidesOtherUsers);
    }

    /// <summary>Samples a partition's newest records, and names the 20 heaviest keys. It takes Read on the topic.
    /// </summary>
    public static async Task<KeySample> SampleAsync(
        Session session,
        string topic,
        int partition,
        UsageOrder sort = UsageOrder.Bytes,
        CancellationToken cancellationToken = default)
    {
        var schemas = session.Registry is { } registry ? new RecordDecoder(registry) : null;
        var decoder = schemas is null ? null : new KeyDecoder(
            record => schemas.Decode(record, isKey: true) is { } key ? key.Readable ?? key.Json : null,
            schemas.LoadAsync);
        var sample = await KeySample.ReadAsync(
            session.Admin, session.Options, new(topic, partition), sort, decoder, cancellationToken);
        return sample with { Keys = [.. sample.Keys.Take(KeysMax)] };
    }
}
