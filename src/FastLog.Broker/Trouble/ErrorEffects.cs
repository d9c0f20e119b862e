using FastLog.Broker.Requests;
using FastLog.Protocol;

namespace FastLog.Broker.Trouble;

/// <summary>Tells the errors that clients deal with by themselves from those that reach an application.</summary>
internal static class ErrorEffects
{
    /// <param name="api">The request.</param>
    /// <param name="error">Its error.</param>
    /// <param name="state">What the connection has done before.</param>
    public static ErrorEffect Of(ApiKey api, ErrorCode error, ConnectionState state) => api switch
    {
        // It counts as retriable, but the same bytes fail again.
        ApiKey.Produce when error == ErrorCode.CorruptMessage => ErrorEffect.LostWrite,

        // It is fatal to librdkafka. BatchOrder has replaced it where the producer only has to send again.
        ApiKey.Produce when error == ErrorCode.OutOfOrderSequenceNumber && !state.ExpectsGap =>
            ErrorEffect.LostWrite,
        _ when error.IsRetriable() || IsPartOfProtocol(error) => ErrorEffect.Routine,
        ApiKey.ApiVersions => ErrorEffect.Routine,
        ApiKey.Produce or ApiKey.InitProducerId or ApiKey.AddPartitionsToTxn or ApiKey.AddOffsetsToTxn
            or ApiKey.TxnOffsetCommit or ApiKey.EndTxn => ErrorEffect.LostWrite,

        // A producer that may not describe its topic fails its records without ever sending them.
        ApiKey.Metadata when state.AsksAsProducer => ErrorEffect.LostWrite,
        _ => ErrorEffect.Refused,
    };

    // After these a client joins again, takes a new epoch, or has learnt what it wanted to know.
    private static bool IsPartOfProtocol(ErrorCode error) => error
        is ErrorCode.MemberIdRequired or ErrorCode.RebalanceInProgress or ErrorCode.UnknownMemberId
        or ErrorCode.IllegalGeneration or ErrorCode.FencedMemberEpoch or ErrorCode.StaleMemberEpoch
        or ErrorCode.OutOfOrderSequenceNumber or ErrorCode.DuplicateSequenceNumber or ErrorCode.UnknownProducerId
        or ErrorCode.OperationNotAttempted or ErrorCode.UnknownSubscriptionId or ErrorCode.RebootstrapRequired
        or ErrorCode.OffsetMovedToTieredStorage or ErrorCode.TopicAlreadyExists or ErrorCode.GroupIdNotFound;
}
