using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Client;

/// <content>Who may do what.</content>
public sealed partial class AdminClient
{
    /// <summary>The ACLs that a filter means, by resource and principal.</summary>
    /// <exception cref="KafkaException">SecurityDisabled where nobody asks ACLs, ClusterAuthorizationFailed,
    /// ...</exception>
    public async Task<IReadOnlyList<AclBinding>> DescribeAclsAsync(
        AclFilter filter, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(filter);
        DescribeAclsRequest request = new()
        {
            ResourceTypeFilter = (sbyte)filter.ResourceType,
            ResourceNameFilter = filter.ResourceName,
            PatternTypeFilter = (sbyte)filter.PatternType,
            PrincipalFilter = filter.Principal,
            HostFilter = filter.Host,
            Operation = (sbyte)filter.Operation,
            PermissionType = (sbyte)filter.Permission,
        };
        var response = await RetryAsync(
            AdminErrors.Read,
            async () =>
            {
                var connection = await _cluster.InformedAsync(cancellationToken).ConfigureAwait(false);
                var answer =
                    await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
                return answer.ErrorCode == ErrorCode.None
                    ? answer
                    : throw KafkaException.For(answer.ErrorCode, "ACLs", answer.ErrorMessage);
            },
            cancellationToken).ConfigureAwait(false);
        return [.. response.Resources
            .SelectMany(resource => resource.Acls.Select(acl => new AclBinding(
                (AclResourceType)resource.ResourceType,
                resource.ResourceName,
                (AclPatternType)resource.PatternType,
                acl.Principal,
                acl.Host,
                (AclOperation)acl.Operation,
                (AclPermissionType)acl.PermissionType)))
            .OrderBy(acl => acl.ResourceType)
            .ThenBy(acl => acl.ResourceName, StringComparer.Ordinal)
            .ThenBy(acl => acl.PatternType)
            .ThenBy(acl => acl.Principal, StringComparer.Ordinal)
            .ThenBy(acl => acl.Operation)];
    }

    /// <summary>Creates ACLs; those that are there already stay as they are.</summary>
    /// <exception cref="KafkaException">One of them cannot be: InvalidRequest, SecurityDisabled, ...; the others
    /// are.</exception>
    public Task CreateAclsAsync(IReadOnlyList<AclBinding> acls, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(acls);
        CreateAclsRequest request = new();
        foreach (var acl in acls)
        {
            var creation = request.Creations.Add();
            creation.ResourceType = (sbyte)acl.ResourceType;
            creation.ResourceName = acl.ResourceName;
            creation.ResourcePatternType = (sbyte)acl.PatternType;
            creation.Principal = acl.Principal;
            creation.Host = acl.Host;
            creation.Operation = (sbyte)acl.Operation;
            creation.PermissionType = (sbyte)acl.Permission;
        }

        return ChangeAsync(
            request,
            response => response.Results.Select(result => (result.ErrorCode, result.ErrorMessage))
                .FirstOrDefault(result => result.ErrorCode != ErrorCode.None),
            "ACLs",
            cancellationToken);
    }

    /// <summary>Deletes all ACLs that a filter means.</summary>
    /// <returns>They.</returns>
    /// <exception cref="KafkaException">SecurityDisabled, InvalidRequest, ...</exception>
    public async Task<IReadOnlyList<AclBinding>> DeleteAclsAsync(
        AclFilter filter, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(filter);
        return await DeleteAclsTogetherAsync([filter], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The same for several filters. Brokers check the user's rights once, before they delete any.</summary>
    internal async Task<IReadOnlyList<AclBinding>> DeleteAclsTogetherAsync(
        IEnumerable<AclFilter> filters, CancellationToken cancellationToken)
    {
        DeleteAclsRequest request = new();
        foreach (var filter in filters)
        {
            var asked = request.Filters.Add();
            asked.ResourceTypeFilter = (sbyte)filter.ResourceType;
            asked.ResourceNameFilter = filter.ResourceName;
            asked.PatternTypeFilter = (sbyte)filter.PatternType;
            asked.PrincipalFilter = filter.Principal;
            asked.HostFilter = filter.Host;
            asked.Operation = (sbyte)filter.Operation;
            asked.PermissionType = (sbyte)filter.Permission;
        }

        var response = await ChangeAsync(
            request,
            answer => answer.FilterResults.Select(result => (result.ErrorCode, result.ErrorMessage))
                .FirstOrDefault(result => result.ErrorCode != ErrorCode.None),
            "ACLs",
            cancellationToken).ConfigureAwait(false);
        return [.. response.FilterResults.SelectMany(result => result.MatchingAcls).Select(acl => new AclBinding(
            (AclResourceType)acl.ResourceType,
            acl.ResourceName,
            (AclPatternType)acl.PatternType,
            acl.Principal,
            acl.Host,
            (AclOperation)acl.Operation,
            (AclPermissionType)acl.PermissionType))];
    }
}
