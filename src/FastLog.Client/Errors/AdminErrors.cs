using FastLog.Protocol;

namespace FastLog.Client.Errors;

/// <summary>What the error codes lead to in the APIs of the admin client. Each call names its table.</summary>
/// <remarks>A retry looks up controller, coordinator and leaders anew. A request without a response in time counts as
/// NETWORK_EXCEPTION; REQUEST_TIMED_OUT is the answer of a broker that has waited in vain.</remarks>
internal static class AdminErrors
{
    /// <summary>The APIs that create, alter, delete, elect or expire something, except for those below.</summary>
    public static Reaction Change(ErrorCode error) => error switch
    {
        ErrorCode.None => Reaction.Accept,

        // A producer waits for an unknown topic, but here it is the answer.
        ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId => Reaction.Fail,

        // The change may have been made. A repeat could be refused for that, or undo another client's later change.
        ErrorCode.NetworkException or ErrorCode.RequestTimedOut => Reaction.Fail,
        _ when error.IsRetriable() => Reaction.Retry,
        _ => Reaction.Fail,
    };

    /// <summary>OffsetCommit, AlterShareGroupOffsets and DeleteShareGroupOffsets.</summary>
    public static Reaction AlterOffsets(ErrorCode error) => error switch
    {
        ErrorCode.RebalanceInProgress => Reaction.Retry,
        _ => Change(error),
    };

    /// <summary>DeleteRecords and WriteTxnMarkers. A repeat could delete or abort what was written since.</summary>
    public static Reaction ChangeOfLeader(ErrorCode error) => error switch
    {
        // A leader that has left the metadata has a successor.
        ErrorCode.BrokerNotAvailable => Reaction.Retry,
        _ => Change(error),
    };

    /// <summary>The APIs that describe or list something, at a coordinator, the controller or any broker.</summary>
    public static Reaction Read(ErrorCode error) => error switch
    {
        ErrorCode.NetworkException => Reaction.Retry,
        _ => Change(error),
    };

    /// <summary>ListOffsets and DescribeProducers.</summary>
    public static Reaction ReadOfLeader(ErrorCode error) => error switch
    {
        ErrorCode.NetworkException or ErrorCode.RequestTimedOut => Reaction.Retry,
        _ => ChangeOfLeader(error),
    };

    /// <summary>Stored batches, which Java's admin client cannot read. Callers count lost connections themselves.
    /// </summary>
    public static Reaction Fetch(ErrorCode error) => Change(error);

    /// <summary>Requests for one particular broker: its logs, configs, groups or transactions. No other broker can
    /// answer in its place, and whoever asks all brokers must not wait for one that is down.</summary>
    public static Reaction OfNamedBroker(ErrorCode error) => Change(error);

    /// <summary>DescribeProducers for one particular broker.</summary>
    public static Reaction DescribeProducersOfBroker(ErrorCode error) => error switch
    {
        // The broker has no replica of the partition.
        ErrorCode.NotLeaderOrFollower => Reaction.Fail,
        _ => OfNamedBroker(error),
    };

    /// <summary>What the error of a broker means that the metadata have just named as a partition's leader. It may not
    /// have heard of a new partition yet. If the topic was deleted instead, the next metadata say so.</summary>
    public static ErrorCode FromLeader(ErrorCode error) =>
        error == ErrorCode.UnknownTopicOrPartition ? ErrorCode.NotLeaderOrFollower : error;
}
