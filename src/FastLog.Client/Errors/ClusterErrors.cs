using FastLog.Protocol;

namespace FastLog.Client.Errors;

/// <summary>What the error codes lead to in the APIs that all clients send, and in those of the admin client.</summary>
/// <remarks>In every table, a lost connection counts as NETWORK_EXCEPTION.</remarks>
internal static class ClusterErrors
{
    /// <summary>The error of one topic.</summary>
    public static Reaction Metadata(ErrorCode error) => error switch
    {
        ErrorCode.None => Reaction.Accept,
        _ when error.IsRetriable() => Reaction.Retry,
        _ => Reaction.Report,
    };

    /// <summary>For a member of a group. A call that needs a coordinator judges by its own API's table.</summary>
    public static Reaction FindCoordinator(ErrorCode error) => error switch
    {
        ErrorCode.UnsupportedVersion => Reaction.Fail,
        _ => OfCoordinator(error) ?? Reaction.Report,
    };

    /// <summary>All APIs of the admin client.</summary>
    public static Reaction Admin(ErrorCode error) => error switch
    {
        ErrorCode.None => Reaction.Accept,

        // A producer waits for an unknown topic, but here it is the answer.
        ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId => Reaction.Fail,

        // The request may have done its work, and a repeat would be refused for that. Java's client repeats it.
        ErrorCode.NetworkException or ErrorCode.RequestTimedOut => Reaction.Fail,
        _ when error.IsRetriable() => Reaction.Retry,
        _ => Reaction.Fail,
    };

    /// <summary>The rows that all APIs of coordinators share; null for the other codes.</summary>
    public static Reaction? OfCoordinator(ErrorCode error) => error switch
    {
        ErrorCode.None => Reaction.Accept,
        ErrorCode.NotCoordinator or ErrorCode.CoordinatorNotAvailable or ErrorCode.NetworkException
            or ErrorCode.RequestTimedOut => Reaction.FindCoordinator,
        _ when error.IsRetriable() => Reaction.Retry,
        _ => null,
    };
}
