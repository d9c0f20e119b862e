using FastLog.Protocol;

namespace FastLog.Client.Errors;

/// <summary>What the error codes lead to in the APIs that a producer sends.</summary>
internal static class ProducerErrors
{
    /// <summary>A batch that fails in a transaction also goes through <see cref="InTransaction"/>.</summary>
    public static Reaction Produce(ErrorCode error) => error switch
    {
        ErrorCode.None => Reaction.Accept,

        // The batch was stored so long ago that the broker no longer knows its offset.
        ErrorCode.DuplicateSequenceNumber => Reaction.Accept,

        // The limits are max.message.bytes and segment.bytes. Java's producer splits for the first only.
        ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge => Reaction.Split,
        ErrorCode.OutOfOrderSequenceNumber or ErrorCode.UnknownProducerId => Reaction.CheckSequence,
        _ when error.IsRetriable() => Reaction.Retry,
        _ => Reaction.Fail,
    };

    /// <summary>Without a transactional id nothing ends the producer: the records that wait fail, and later ones ask
    /// again.</summary>
    public static Reaction InitProducerId(ErrorCode error) => error switch
    {
        // The next call succeeds once the ACL exists.
        ErrorCode.TransactionalIdAuthorizationFailed or ErrorCode.ClusterAuthorizationFailed => Reaction.Fail,
        _ => ClusterErrors.OfCoordinator(error) ?? Reaction.EndProducer,
    };

    public static Reaction AddPartitionsToTxn(ErrorCode error) => error switch
    {
        // Another partition of the request has the error that counts.
        ErrorCode.OperationNotAttempted => Reaction.Accept,
        _ => ClusterErrors.OfCoordinator(error) ?? InTransaction(error),
    };

    public static Reaction AddOffsetsToTxn(ErrorCode error) =>
        ClusterErrors.OfCoordinator(error) ?? InTransaction(error);

    public static Reaction TxnOffsetCommit(ErrorCode error) =>
        ClusterErrors.OfCoordinator(error) ?? InTransaction(error);

    /// <summary>For a commit. Nothing follows a failed abort, so there every final error but INVALID_TXN_STATE ends
    /// the producer.</summary>
    public static Reaction EndTxn(ErrorCode error) => error switch
    {
        ErrorCode.InvalidProducerEpoch => Reaction.EndProducer,
        _ => ClusterErrors.OfCoordinator(error) ?? InTransaction(error),
    };

    /// <summary>The rows for whatever has failed for good in an open transaction.</summary>
    public static Reaction InTransaction(ErrorCode error) => error switch
    {
        ErrorCode.ProducerFenced or ErrorCode.InvalidProducerIdMapping or ErrorCode.TransactionalIdAuthorizationFailed
            or ErrorCode.ClusterAuthorizationFailed or ErrorCode.UnsupportedVersion => Reaction.EndProducer,

        // Java's producer also ends at an old epoch from a coordinator. That is no proof of a successor: the
        // coordinator may have aborted a transaction that took too long. The abort finds out.
        _ => Reaction.AbortTransaction,
    };
}
