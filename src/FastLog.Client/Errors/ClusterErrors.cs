using FastLog.Protocol;

namespace FastLog.Client.Errors;

/// <summary>What the error codes lead to in the APIs that all clients send.</summary>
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
