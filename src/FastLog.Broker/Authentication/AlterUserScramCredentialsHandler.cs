using FastLog.Broker.Requests;
using FastLog.Metadata.Control;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Authentication;

/// <summary>AlterUserScramCredentials (KIP-554): passwords come salted, and are kept as what proves them.</summary>
internal sealed class AlterUserScramCredentialsHandler(Controller controller)
    : RequestHandler<AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse>
{
    internal override async ValueTask<AlterUserScramCredentialsResponse> HandleAsync(
        RequestContext context, AlterUserScramCredentialsRequest request)
    {
        // The controller decides in its own time, and the request's bytes are gone when this returns.
        foreach (var upsertion in request.Upsertions)
        {
            (upsertion.Salt, upsertion.SaltedPassword) = (upsertion.Salt.ToArray(), upsertion.SaltedPassword.ToArray());
            (upsertion.StoredKey, upsertion.ServerKey) = (upsertion.StoredKey.ToArray(), upsertion.ServerKey.ToArray());
        }

        var response = new AlterUserScramCredentialsResponse();
        foreach (var outcome in await controller.AlterScramCredentialsAsync(request).ConfigureAwait(false))
        {
            var result = response.Results.Add();
            (result.User, result.ErrorCode, result.ErrorMessage) = (outcome.Name, outcome.Error, outcome.Message);
        }

        return response;
    }
}
