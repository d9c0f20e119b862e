using FastLog.Protocol;
using FastLog.Security.Connecting;

namespace FastLog.Client;

/// <summary>What a broker refused, or what kept a request from being answered; the one exception of the client.
/// </summary>
public sealed class KafkaException : Exception
{
    /// <summary>An error with Kafka's own text.</summary>
    public KafkaException(ErrorCode errorCode)
        : this(errorCode, errorCode.Message())
    {
    }

    /// <summary>An error with a text of the broker's, or of this client's.</summary>
    public KafkaException(ErrorCode errorCode, string message)
        : base(message) => ErrorCode = errorCode;

    /// <summary>An error with the exception that led to it.</summary>
    public KafkaException(ErrorCode errorCode, string message, Exception? innerException)
        : base(message, innerException) => ErrorCode = errorCode;

    /// <summary>Kafka's code; <see cref="ErrorCode.NetworkException"/> when no broker could be reached.</summary>
    public ErrorCode ErrorCode { get; }

    /// <summary>Whether the same request may well succeed later.</summary>
    public bool IsRetriable => !IsFatal && !RequiresAbort && ErrorCode.IsRetriable();

    /// <summary>The transactional producer cannot go on: another one has its transactional id now, or it may not have
    /// it. Dispose it; whoever has the id goes on.</summary>
    public bool IsFatal { get; internal init; }

    /// <summary>The open transaction can only be aborted (<see cref="Producer.AbortTransactionAsync"/>). After that the
    /// producer goes on, and may write the same again.</summary>
    public bool RequiresAbort { get; internal init; }

    /// <summary>Only with <see cref="IsFatal"/>, from <see cref="Producer.CommitTransactionAsync"/>: the answer to the
    /// commit was lost, and another producer had taken over before it could be asked for again. The transaction is
    /// committed as a whole or aborted as a whole, and nobody can tell which.</summary>
    public bool MayHaveCommitted { get; internal init; }

    /// <summary>Whether every known broker was tried, and none took a connection.</summary>
    internal bool ReachedNoBroker { get; set; }

    /// <summary>Whether the broker and this client have not accepted each other's login or certificate.</summary>
    internal bool IsLoginFailure => ErrorCode
        is ErrorCode.SaslAuthenticationFailed or ErrorCode.UnsupportedSaslMechanism or ErrorCode.IllegalSaslState;

    /// <summary>An error for a thing that has a name: a topic, a partition, a group.</summary>
    internal static KafkaException For(ErrorCode errorCode, string subject, string? brokersText = null) =>
        new(errorCode, RequestFailedException.TextOf(errorCode, subject, brokersText));

    /// <summary>A connection's failure as the users of this room catch it.</summary>
    internal static KafkaException Of(RequestFailedException failure) =>
        new(failure.ErrorCode, failure.Message, failure.InnerException);
}
