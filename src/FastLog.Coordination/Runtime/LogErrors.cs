using FastLog.Protocol;

namespace FastLog.Coordination.Runtime;

/// <summary>The errors of a coordinator's log, as clients of coordinators know them.</summary>
internal static class LogErrors
{
    /// <summary>For new state that the broker has no memory for. Clients come again for this error in every API of a
    /// coordinator, and look for no other one.</summary>
    internal const ErrorCode NoRoom = ErrorCode.CoordinatorLoadInProgress;

    /// <summary>What clients are told when the log refuses to append, or fails.</summary>
    /// <param name="error">The log's own error.</param>
    /// <returns>
    /// An error that every client of a coordinator knows, or MESSAGE_TOO_LARGE, for which clients of different
    /// requests know different errors: <see cref="IShard.Fail"/> chooses.
    /// </returns>
    public static ErrorCode ForClients(ErrorCode error) => error switch
    {
        ErrorCode.None => ErrorCode.None,
        ErrorCode.UnknownTopicOrPartition or ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend
            or ErrorCode.RequestTimedOut => ErrorCode.CoordinatorNotAvailable,
        ErrorCode.NotLeaderOrFollower or ErrorCode.KafkaStorageError => ErrorCode.NotCoordinator,
        ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge => ErrorCode.MessageTooLarge,
        // Only who writes in a producer's transaction meets these.
        ErrorCode.InvalidProducerEpoch or ErrorCode.InvalidTxnState or ErrorCode.TransactionCoordinatorFenced => error,
        _ => ErrorCode.UnknownServerError,
    };

    /// <summary>The same for a client whose request was not the one that wrote too much, but waited for it.</summary>
    /// <param name="error">An error of <see cref="ForClients"/>.</param>
    public static ErrorCode ForOthers(ErrorCode error) =>
        error == ErrorCode.MessageTooLarge ? ErrorCode.UnknownServerError : error;
}
