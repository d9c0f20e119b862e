using FastLog.Broker.Requests;
using FastLog.Metadata.Control;
using FastLog.Protocol;

namespace FastLog.Broker.Configs;

/// <summary>
/// The active controller's part of AlterConfigs, which replaces all that is set on a resource, and of
/// IncrementalAlterConfigs. Answered when the change is in force and on disk.
/// </summary>
/// <param name="controller">Decides.</param>
/// <param name="isValidateOnly">Whether a request wants nothing changed.</param>
internal sealed class ControllerConfigsHandler<TRequest, TResponse>(
    Controller controller, Func<TRequest, bool> isValidateOnly) : RequestHandler<TRequest, TResponse>
    where TRequest : class, IRequest<TResponse>, new()
    where TResponse : class, IResponse, new()
{
    internal override async ValueTask<TResponse> HandleAsync(RequestContext context, TRequest request)
    {
        var response = new TResponse();
        List<ConfigAlteration> alterations = [];
        foreach (var alteration in ConfigAnswers.AlterationsOf(request))
        {
            var refusal = ConfigAnswers.Check(context, alteration);
            if (refusal == ErrorCode.None)
            {
                alterations.Add(ConfigAnswers.Signed(context, alteration));
            }
            else
            {
                ConfigAnswers.Add(response, new ConfigAlterationResult(alteration.Resource, refusal, null));
            }
        }

        var results = await controller
            .AlterConfigsAsync(alterations, isValidateOnly(request), CancellationToken.None)
            .ConfigureAwait(false);
        foreach (var result in results)
        {
            ConfigAnswers.Add(response, result);
        }

        return response;
    }
}
