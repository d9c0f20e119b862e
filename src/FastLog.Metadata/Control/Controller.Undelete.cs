using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using Microsoft.Extensions.Logging;

namespace FastLog.Metadata.Control;

/// <content>Deleted topics that are kept.</content>
public sealed partial class Controller
{
    /// <summary>For how long a topic that is deleted now is kept; null unless this is the active controller.</summary>
    public async ValueTask<long?> ReadKeepingMsAsync() => (await RunAsync(
        image => new Decision<long[]>([], [_state.KeepingMsIn(image, IsVoter)]),
        CancellationToken.None).ConfigureAwait(false)).Result?[0];

    /// <summary>Restores a deleted topic, or purges it.</summary>
    public async ValueTask<AlterDeletedTopicResponse> AlterDeletedTopicAsync(AlterDeletedTopicRequest request)
    {
        var name = Current.Deletions.Find(request.TopicId)?.Name;
        var outcome = await RunAsync(image => _state.AlterDeletedTopic(image, request), CancellationToken.None)
            .ConfigureAwait(false);
        var response = outcome.Result ?? new() { ErrorCode = outcome.Error, ErrorMessage = outcome.Message };
        if (response.ErrorCode == ErrorCode.None && request.Purges)
        {
            _logger.LogInformation("Deleted topic {Topic} purged", name);
        }
        else if (response.ErrorCode == ErrorCode.None)
        {
            _logger.LogInformation(
                "Deleted topic {Topic} restored as {NewName}, id {Id}",
                name,
                request.NewName ?? name,
                UuidText.Format(response.NewTopicId));
        }

        return response;
    }

    /// <summary>A coordinator reports a transaction whose markers a deleted topic has missed.</summary>
    public async ValueTask<EndDeletedTransactionResponse> EndDeletedTransactionAsync(
        EndDeletedTransactionRequest request)
    {
        var outcome = await DecideAsync((image, _) => ControllerState.EndDeletedTransaction(image, request))
            .ConfigureAwait(false);
        return outcome.Result ?? new() { ErrorCode = outcome.Error };
    }

    private bool IsVoter(int nodeId) => _quorum.Voters.Voters.Any(voter => voter.Id == nodeId);

    private async Task PurgeExpiredAsync()
    {
        if (Current.Deletions.IsEmpty || _state.PurgeExpired(Current, UnixMs).Records.Count == 0)
        {
            return;
        }

        var (_, _, purged) = await DecideAsync((image, _) => _state.PurgeExpired(image, UnixMs), isAtomic: false)
            .ConfigureAwait(false);
        foreach (var deletion in purged ?? [])
        {
            _logger.LogInformation("Deleted topic {Topic} has expired, and cannot be restored any more", deletion.Name);
        }
    }
}
