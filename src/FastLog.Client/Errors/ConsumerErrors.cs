using FastLog.Protocol;

namespace FastLog.Client.Errors;

/// <summary>What the error codes lead to in the APIs that consumers send to the leaders of partitions.</summary>
internal static class ConsumerErrors
{
    public static Reaction Fetch(ErrorCode error) => error switch
    {
        ErrorCode.OffsetOutOfRange => Reaction.ResetOffset,
        _ => OfRead(error),
    };

    public static Reaction ListOffsets(ErrorCode error) => error switch
    {
        ErrorCode.None => Reaction.Accept,
        ErrorCode.TopicAuthorizationFailed => Reaction.Report,

        // The broker cannot look for that kind of position, so a silent retry would wait for ever.
        ErrorCode.UnsupportedVersion or ErrorCode.UnsupportedForMessageFormat => Reaction.Report,
        _ => Reaction.Retry,
    };

    public static Reaction OffsetForLeaderEpoch(ErrorCode error) => error switch
    {
        ErrorCode.None => Reaction.Accept,
        ErrorCode.TopicAuthorizationFailed => Reaction.Report,
        _ => Reaction.Retry,
    };

    /// <summary>An error of the whole response also ends the share session, and the next fetch opens one.</summary>
    public static Reaction ShareFetch(ErrorCode error) => error switch
    {
        ErrorCode.UnknownMemberId or ErrorCode.FencedStateEpoch => Reaction.Retry,
        _ => OfRead(error),
    };

    /// <summary>The error of one partition. The broker delivers the records of a failed acknowledgement again.
    /// </summary>
    public static Reaction ShareAcknowledge(ErrorCode error) => error switch
    {
        ErrorCode.None => Reaction.Accept,

        // Acquisitions end with their leader and their session.
        ErrorCode.NotLeaderOrFollower or ErrorCode.FencedLeaderEpoch or ErrorCode.UnknownTopicOrPartition
            or ErrorCode.UnknownTopicId or ErrorCode.ShareSessionNotFound
            or ErrorCode.InvalidShareSessionEpoch => Reaction.Fail,
        _ when error.IsRetriable() => Reaction.Retry,
        _ => Reaction.Fail,
    };

    private static Reaction OfRead(ErrorCode error) => error switch
    {
        ErrorCode.None => Reaction.Accept,

        // The log is damaged. Another replica may repair it, but perhaps none can.
        ErrorCode.CorruptMessage => Reaction.Report,

        // A broker that has left the metadata has a successor.
        ErrorCode.BrokerNotAvailable or ErrorCode.UnknownServerError => Reaction.Retry,
        _ when error.IsRetriable() => Reaction.Retry,
        _ => Reaction.Report,
    };
}
