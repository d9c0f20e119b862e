using FastLog.Client.Errors;
using FastLog.Protocol;

namespace FastLog.Client;

/// <summary>What is done with a batch after its request came back.</summary>
internal enum Verdict
{
    /// <summary>It is stored.</summary>
    Delivered,

    /// <summary>It is sent again as it is.</summary>
    Retry,

    /// <summary>It is sent again under a new sequence number: the broker said that it is not stored.</summary>
    RetryWithNewSequence,

    /// <summary>Its records are sent again in smaller batches.</summary>
    Split,

    /// <summary>It is given up.</summary>
    Fail,
}

/// <summary>What is known when a batch comes back.</summary>
/// <param name="Error">The broker's answer, or <see cref="ErrorCode.NetworkException"/> without one.</param>
/// <param name="HasSequence">It was sent under a producer id.</param>
/// <param name="HasEarlierUnresolved">Batches before it, of the same epoch, have no final answer yet. Only looked at when
/// the error says that the batch is out of order.</param>
/// <param name="HasEarlierFailed">A batch before it, of the same epoch, was given up.</param>
/// <param name="HasLaterInFlight">Batches after it, of the same epoch, are still to be answered.</param>
/// <param name="HasLaterDelivered">A batch after it, of the same epoch, is stored.</param>
/// <param name="IsExpired">Its delivery timeout has passed, or its retries are used up.</param>
/// <param name="MayBeStored">An attempt may have stored it, and all before it.</param>
/// <param name="CanSplit">It has several records, and time is left. A split does not count as a retry.</param>
/// <param name="IsTransactional">Only the coordinator can give its producer a new epoch.</param>
/// <param name="IsAlwaysRefused">Brokers have answered every attempt, and none of them stored it.</param>
internal readonly record struct BatchOutcome(
    ErrorCode Error,
    bool HasSequence,
    bool HasEarlierUnresolved,
    bool HasEarlierFailed,
    bool HasLaterInFlight,
    bool HasLaterDelivered,
    bool IsExpired,
    bool MayBeStored = false,
    bool CanSplit = false,
    bool IsTransactional = false,
    bool IsAlwaysRefused = false);

/// <summary>
/// The rules of retrying. A batch keeps its sequence number until the broker has said that it is not stored; only then
/// may it get another, so that nothing is stored twice.
/// </summary>
internal static class DeliveryRules
{
    public static Verdict Judge(in BatchOutcome outcome) => ProducerErrors.Produce(outcome.Error) switch
    {
        Reaction.Accept => Verdict.Delivered,
        Reaction.CheckSequence when outcome.HasSequence => JudgeOutOfOrder(outcome),
        Reaction.Split when outcome.CanSplit => Verdict.Split,
        Reaction.Retry when !outcome.IsExpired => Verdict.Retry,
        _ => Verdict.Fail,
    };

    /// <summary>Whether an answer says that a batch does not follow the last one that the broker knows of.</summary>
    public static bool IsOutOfOrder(ErrorCode error) => ProducerErrors.Produce(error) == Reaction.CheckSequence;

    /// <summary>Whether the batch may be stored in spite of an error. Brokers say the others before they append.</summary>
    public static bool LeavesDoubt(ErrorCode error) =>
        error == ErrorCode.UnknownServerError
        || (error.IsRetriable() && error is not (ErrorCode.NotEnoughReplicas or ErrorCode.CorruptMessage));

    private static Verdict JudgeOutOfOrder(in BatchOutcome outcome)
    {
        // Brokers store an epoch in order. After a restart Kafka knows a producer's last batch only, and refuses those
        // before it, which it has too. But a broker that has forgotten an idle producer takes any batch as its first,
        // also one that follows a refused batch. That one is not stored, and can no longer be stored in order.
        if (outcome.HasLaterDelivered)
        {
            return outcome.IsAlwaysRefused ? Verdict.Fail : Verdict.Delivered;
        }

        if (outcome.IsExpired)
        {
            return Verdict.Fail;
        }

        // A broker that has forgotten an idle producer has lost no records, and takes the first batch of a new epoch.
        var isForgotten = outcome is { Error: ErrorCode.UnknownProducerId, IsTransactional: false };

        // Expected while a batch before this one is being retried, or after one was given up. Otherwise the broker has
        // lost records that it acknowledged, and the caller must hear of it. Which it is, the answers to later batches
        // may tell. A refusal does not undo an earlier attempt: it may come from a leader that was replaced, or from one
        // that has forgotten the batch.
        return outcome.HasEarlierUnresolved || outcome.HasLaterInFlight ? Verdict.Retry
            : (outcome.HasEarlierFailed || isForgotten) && !outcome.MayBeStored ? Verdict.RetryWithNewSequence
            : Verdict.Fail;
    }
}
