using System.Text.Json;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Security.Authentication;
using FastLog.Security.Authorization;
using FastLog.Security.Quotas;
using FastLog.WebConsole.Sessions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>One limit of a client.</summary>
/// <param name="Entity">The names of its 'user', 'client-id' or 'ip'; null for the default of all.</param>
/// <param name="Key">Kafka's name of the limit, such as producer_byte_rate.</param>
/// <param name="Value">The limit.</param>
internal sealed record Quota(Dictionary<string, string?> Entity, string Key, double? Value);

/// <summary>A change of one limit of a client.</summary>
/// <param name="Entity">The names of its 'user', 'client-id' or 'ip'; null for the default of all.</param>
/// <param name="Key">Kafka's name of the limit, such as producer_byte_rate.</param>
/// <param name="Value">The limit as a number, or as a text such as "1 MiB/s"; null removes it.</param>
internal sealed record QuotaChange(Dictionary<string, string?> Entity, string Key, JsonElement Value);

/// <summary>ACLs, users and quotas.</summary>
internal static class SecurityApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/rights", RightsAsync);
        api.MapGet("/acls", AclsAsync);
        api.MapPost("/acls", AddAclAsync);
        api.MapDelete("/acls", DeleteAclAsync);
        api.MapGet("/users", UsersAsync);
        api.MapPost("/users", AddUserAsync);
        api.MapPut("/users", SetPasswordAsync);
        api.MapDelete("/users", DeleteUserAsync);
        api.MapGet("/quotas", QuotasAsync);
        api.MapPut("/quotas", SetQuotaAsync);
    }

    /// <summary>Tells what the user may change in the cluster as a whole.</summary>
    public static Task<ClusterRights> RightsAsync(Session session, CancellationToken cancellationToken) =>
        ClusterRights.ReadAsync(session.Admin, cancellationToken);

    /// <summary>Lists ACLs.</summary>
    public static async Task<Paged<AclBinding>> AclsAsync(Session session, [AsParameters] PageQuery query) =>
        query.Cut(await session.Admin.DescribeAclsAsync(new(), session.Ended), acl => acl.ToString());

    /// <summary>Adds an ACL.</summary>
    public static async Task<NoContent> AddAclAsync(Session session, AclBinding acl)
    {
        AccessEntries.Check(acl);
        await session.Admin.CreateAclsAsync([acl], session.Ended);
        return TypedResults.NoContent();
    }

    /// <summary>Deletes an ACL, and tells what was deleted.</summary>
    public static Task<IReadOnlyList<AclBinding>> DeleteAclAsync(Session session, [AsParameters] AclBinding acl)
    {
        // Brokers would take these for a filter, and delete every ACL that it matches.
        ApiException.Require(
            acl is
            {
                ResourceType: not AclResourceType.Any,
                PatternType: not (AclPatternType.Any or AclPatternType.Match),
                Operation: not AclOperation.Any,
                Permission: not AclPermissionType.Any,
            },
            "This deletes one ACL, so give its values as GET /acls lists them, and neither Any nor Match.");
        return session.Admin.DeleteAclsAsync(AclFilter.Exactly(acl), session.Ended);
    }

    /// <summary>Lists the users of SCRAM.</summary>
    public static async Task<Paged<UserDescription>> UsersAsync(Session session, [AsParameters] PageQuery query) =>
        query.Cut(await session.Admin.DescribeUsersAsync(session.Ended), user => user.Name);

    /// <summary>Creates a user who does not exist yet, for both mechanisms of SCRAM.</summary>
    public static async Task<NoContent> AddUserAsync(Session session, Credentials login)
    {
        AccessEntries.CheckName(login.User);
        return (await session.Admin.DescribeUsersAsync(session.Ended)).Any(known => known.Name == login.User)
            ? throw new ApiException(
                StatusCodes.Status409Conflict, $"User {login.User} exists already. Use Set password to change it.")
            : await SetPasswordAsync(session, login);
    }

    /// <summary>Creates a user or changes the password, for both mechanisms of SCRAM.</summary>
    public static async Task<NoContent> SetPasswordAsync(Session session, Credentials login)
    {
        login.Check();
        await session.Admin.SetPasswordAsync(
            login.User,
            login.Password,
            [SaslMechanism.ScramSha256, SaslMechanism.ScramSha512],
            cancellationToken: session.Ended);
        return TypedResults.NoContent();
    }

    /// <summary>Deletes a user's passwords. ACLs and quotas stay.</summary>
    public static async Task<NoContent> DeleteUserAsync(Session session, string name)
    {
        var user = (await session.Admin.DescribeUsersAsync(session.Ended)).FirstOrDefault(known => known.Name == name)
            ?? throw new ApiException(StatusCodes.Status404NotFound, $"There is no user {name}.");
        await session.Admin.DeletePasswordAsync(
            name, [.. user.Credentials.Select(credential => credential.Mechanism)], session.Ended);
        return TypedResults.NoContent();
    }

    /// <summary>Lists quotas.</summary>
    public static async Task<Paged<Quota>> QuotasAsync(Session session, [AsParameters] PageQuery query) => query.Cut(
        from quota in await session.Admin.DescribeClientQuotasAsync(cancellationToken: session.Ended)
        from limit in quota.Limits
        select new Quota(quota.Entity.Parts.ToDictionary(), limit.Key, limit.Value),
        quota => $"{string.Join(' ', quota.Entity.Values)} {quota.Key}");

    /// <summary>Sets or removes a quota.</summary>
    public static async Task<NoContent> SetQuotaAsync(Session session, QuotaChange quota)
    {
        if (QuotaEntity.TryRead(quota.Entity.Select(part => (part.Key, part.Value)), out var entity) is { } fault)
        {
            throw new FormatException(fault);
        }

        double? limit = quota.Value.ValueKind == JsonValueKind.Null
            ? null
            : ConfigAmounts.ToLimit(quota.Key, quota.Value.ToString());
        if (limit is not null)
        {
            await QuotaMistakes.CheckAsync(session.Admin, entity, session.Ended);
        }

        await session.Admin.AlterClientQuotasAsync(
            entity, new Dictionary<string, double?> { [quota.Key] = limit }, cancellationToken: session.Ended);
        return TypedResults.NoContent();
    }
}
