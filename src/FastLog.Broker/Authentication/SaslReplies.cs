using System.Buffers;
using FastLog.Broker.Requests;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Security.Authentication;

namespace FastLog.Broker.Authentication;

/// <summary>What follows from an answer to a login, besides the answer.</summary>
internal static class SaslReplies
{
    /// <summary>Takes over who the client is; or makes it wait for the answer, which is the last one.</summary>
    public static async ValueTask SettleAsync(Connection connection, SaslGate gate, SaslAnswer answer)
    {
        var state = (ConnectionState)connection.State!;
        if (answer.Error == ErrorCode.None && gate.Principal is { } principal
            && (gate.Credential is not { } credential || state.LoggedIn!.TryAdd(connection, credential)))
        {
            state.Principal = principal;
            connection.EndLogin();
        }

        if (answer.Closes)
        {
            // The reason may quote a ticket or a token.
            var with = gate.Mechanism is { } mechanism ? $" with {mechanism}" : "";
            state.Trouble?.OnFailedLogin(connection, answer.Error.Name(), $"A login{with} failed; the log says why.");
            await gate.DelayFailureAsync().ConfigureAwait(false);
            connection.CloseWhenAnswered($"the login failed: {answer.Reason}");
        }
    }

    /// <summary>Answers a token that came without a header, and gets none, as after SaslHandshake version 0.</summary>
    public static void AnswerBareToken(
        Connection connection, SaslGate gate, in ReadOnlySequence<byte> token, PendingResponse response)
    {
        response.MarkWaiting();
        _ = AnswerAsync(token.ToArray());

        async Task AnswerAsync(byte[] bytes)
        {
#pragma warning disable CA1031 // Whatever a login throws ends this one connection, with its reason in the log.
            try
            {
                var answer = await gate.AuthenticateAsync(bytes).ConfigureAwait(false);
                await SettleAsync(connection, gate, answer).ConfigureAwait(false);
                Send(answer, gate, response);
            }
            catch (Exception e)
            {
                response.CloseConnection($"the login failed: {e}");
            }
#pragma warning restore CA1031
        }
    }

    private static void Send(SaslAnswer answer, SaslGate gate, PendingResponse response)
    {
        if (answer.Error != ErrorCode.None)
        {
            // There is no place for an error but the end of the connection.
            response.CloseConnection("the login failed");
        }
        else if (gate is { Mechanism: SaslMechanism.Gssapi, ExpectsBareToken: false })
        {
            // With GSSAPI the client has the last word.
            response.CompleteWithoutResponse();
        }
        else
        {
            response.Output.Write(answer.Token);
            response.Complete();
        }
    }
}
