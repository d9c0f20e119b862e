using FastLog.Network;
using FastLog.Platform;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Security.Connecting;

/// <summary>Who opens a <see cref="NodeConnection"/>, and how long it waits.</summary>
public sealed record NodeConnectionOptions
{
    /// <summary>The name that the other side logs and sets quotas by (client.id).</summary>
    public string ClientId { get; init; } = "fastlog";

    /// <summary>How long connecting may take.</summary>
    public int ConnectTimeoutMs { get; init; } = 10_000;

    /// <summary>How long one request may stay without an answer.</summary>
    public int RequestTimeoutMs { get; init; } = 30_000;

    /// <summary>How the connection is protected, and as whom it logs in.</summary>
    public ClientSecurity Security { get; init; } = ClientSecurity.Plaintext;

    /// <summary>See <see cref="OutgoingConnectionOptions.ContinuesOnReadLoop"/>.</summary>
    public bool ContinuesOnReadLoop { get; init; }

    /// <summary>See <see cref="OutgoingConnectionOptions.FollowsHost"/>.</summary>
    public bool FollowsHost { get; init; }

    /// <summary>See <see cref="OutgoingConnectionOptions.HasSmallRequests"/>.</summary>
    public bool HasSmallRequests { get; init; }

    /// <summary>What an answer may hold.</summary>
    public AnswerLimits Limits { get; init; } = AnswerLimits.Widest;

    /// <summary>Whether the server may be any that speaks the protocol, and not only a node of the own cluster.
    /// </summary>
    public bool IsAnyServer { get; init; }

    /// <summary>Is warned when a token or a ticket cannot be renewed.</summary>
    public ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>The clock.</summary>
    public TimeProvider TimeProvider { get; init; } = NodeEnvironment.Current.Time;
}
