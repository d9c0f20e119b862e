using FastLog.Client.Errors;
using FastLog.Protocol;

namespace FastLog.Client.Transactions;

/// <summary>What an error means for a transactional producer: it cannot go on, or only its transaction
/// cannot.</summary>
internal static class TransactionErrors
{
    /// <summary>An error in the middle of a transaction.</summary>
    public static KafkaException InTransaction(ErrorCode error, string message, Exception? cause = null) =>
        Make(error, message, cause, ProducerErrors.InTransaction(error) == Reaction.EndProducer);

    /// <summary>An error of the coordinator that is final for the producer.</summary>
    public static KafkaException Fatal(KafkaException cause, bool mayHaveCommitted = false) => new(
        cause.ErrorCode,
        mayHaveCommitted
            ? $"{cause.Message}; whether the transaction is committed is not known: the answer was lost, and another "
                + "producer has taken over since"
            : cause.Message,
        cause)
    {
        IsFatal = true,
        MayHaveCommitted = mayHaveCommitted,
    };

    /// <summary>The same error for another call, with a stack trace of its own.</summary>
    public static KafkaException Again(KafkaException failure) => new(failure.ErrorCode, failure.Message, failure)
    {
        IsFatal = failure.IsFatal,
        RequiresAbort = failure.RequiresAbort,
        MayHaveCommitted = failure.MayHaveCommitted,
    };

    /// <summary>Whether an answer says that another producer has the transactional id, or the coordinator has ended its
    /// transaction for it.</summary>
    public static bool IsFenced(ErrorCode error) =>
        error is ErrorCode.ProducerFenced or ErrorCode.InvalidProducerEpoch or ErrorCode.InvalidProducerIdMapping;

    private static KafkaException Make(ErrorCode error, string message, Exception? cause, bool isFatal) =>
        new(error, message, cause) { IsFatal = isFatal, RequiresAbort = !isFatal };
}
