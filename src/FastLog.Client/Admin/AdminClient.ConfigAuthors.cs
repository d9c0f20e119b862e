using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>Who set the configs that make brokers copy records.</content>
public sealed partial class AdminClient
{
    /// <summary>The groups that have such a config without a known author. Groups whose configs this user may not see
    /// are left out.</summary>
    /// <exception cref="KafkaException">The broker does not list the groups that have configs.</exception>
    internal Task<List<string>> ListGroupsWithoutAuthorAsync(CancellationToken cancellationToken)
    {
        const sbyte Group = (sbyte)ConfigResourceType.Group;
        return RetryAsync(AdminErrors.Read, AskAsync, cancellationToken);

        async Task<List<string>> AskAsync()
        {
            var connection = await _cluster.InformedAsync(cancellationToken).ConfigureAwait(false);
            if (!connection.Supports(ApiKey.ListClientMetricsResources, version: 1))
            {
                return [];
            }

            var listed = await connection
                .RequestAsync(new ListClientMetricsResourcesRequest { ResourceTypes = { Group } }, cancellationToken)
                .ConfigureAwait(false);
            if (listed.ErrorCode != ErrorCode.None)
            {
                throw KafkaException.For(listed.ErrorCode, "the groups that have configs");
            }

            DescribeConfigsRequest request = new() { IncludeAuthors = true };
            request.Resources.AddRange([.. listed.ClientMetricsResources.Select(one =>
                new DescribeConfigsRequest.DescribeConfigsResource { ResourceType = Group, ResourceName = one.Name })]);
            var described = await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
            return
            [
                .. from result in described.Results
                   where result.Configs.Any(config => config is
                   {
                       ConfigSource: (sbyte)ConfigSource.Group, SetBy: "", Value: not ("" or "false"),
                   })
                   select result.ResourceName,
            ];
        }
    }
}
