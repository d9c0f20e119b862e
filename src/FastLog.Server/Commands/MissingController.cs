using System.CommandLine;
using FastLog.Client;
using FastLog.Operations.Presence;
using FastLog.Protocol;

namespace FastLog.Server.Commands;

/// <summary>Finds the cause of a timeout that names a broker, although that broker has only waited for a controller.
/// </summary>
internal static class MissingController
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(6);

    /// <summary>The end of the failure's message; nothing if a controller is active, or nobody can tell.</summary>
    public static async Task<string> ExplainAsync(
        KafkaException failure, ParseResult parsed, CancellationToken cancellationToken)
    {
        if (failure.ReachedNoBroker
            || failure.ErrorCode is not (ErrorCode.RequestTimedOut or ErrorCode.NetworkException))
        {
            return "";
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Patience);
        try
        {
            await using var admin = ClientCommand.Connect(parsed);
            var attendance = await RollCall.TakeAsync(admin, RollCall.BriefWait, TimeProvider.System, limit.Token)
                .ConfigureAwait(false);
            return LostQuorum.Of(attendance) is { } lost ? $"; the likely cause: {lost.Cause}. {lost.Advice}" : "";
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException)
        {
            return "";
        }
    }
}
