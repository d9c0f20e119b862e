using FastLog.Broker.Requests;
using FastLog.Cluster;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Handlers;

/// <summary>AlterConfigs: replaces all that is set on a resource. Answered when the change is in force and on disk.</summary>
internal sealed class AlterConfigsHandler(Controller controller)
    : RequestHandler<AlterConfigsRequest, AlterConfigsResponse>
{
    public override ApiKey ApiKey => ApiKey.AlterConfigs;

    internal override async ValueTask<AlterConfigsResponse> HandleAsync(
        RequestContext context, AlterConfigsRequest request)
    {
        var response = new AlterConfigsResponse();
        request.Resources.RemoveAll(resource => IsRefused(context, resource, response));
        List<ConfigAlteration> alterations =
        [
            .. request.Resources.Select(resource => new ConfigAlteration(
                new ConfigResource((ConfigResourceType)resource.ResourceType, resource.ResourceName),
                [.. resource.Configs.Select(config => new ConfigOperation(config.Name, ConfigOperationKind.Set, config.Value))],
                ReplacesAll: true)),
        ];
        var results = await controller
            .AlterConfigsAsync(alterations, request.ValidateOnly, CancellationToken.None)
            .ConfigureAwait(false);
        foreach (var result in results)
        {
            var entry = response.Responses.Add();
            entry.ResourceType = (sbyte)result.Resource.Type;
            entry.ResourceName = result.Resource.Name;
            entry.ErrorCode = result.Error;
            entry.ErrorMessage = result.Error == ErrorCode.None ? null : result.Message ?? result.Error.Message();
        }

        return response;
    }

    private static bool IsRefused(
        in RequestContext context, AlterConfigsRequest.AlterConfigsResource resource, AlterConfigsResponse response)
    {
        var values = resource.Configs.Select(config => (config.Name, config.Value));
        var refusal = ConfigAnswers.Check(context, resource.ResourceType, resource.ResourceName, values);
        if (refusal == ErrorCode.None)
        {
            return false;
        }

        var entry = response.Responses.Add();
        (entry.ResourceType, entry.ResourceName) = (resource.ResourceType, resource.ResourceName);
        (entry.ErrorCode, entry.ErrorMessage) = (refusal, refusal.Message());
        return true;
    }
}
