using FastLog.Security;

namespace FastLog.Configs;

/// <summary>How a node finds its metadata quorum, and the quorum's times.</summary>
public sealed record QuorumConfig
{
    /// <summary><c>controller.quorum.voters</c>: who votes, where that is not kept in the metadata log.</summary>
    public required IReadOnlyList<VoterAddress> Voters { get; init; }

    /// <summary><c>controller.quorum.bootstrap.servers</c>: where a leader is asked for while none is known.</summary>
    public required IReadOnlyList<HostAndPort> BootstrapServers { get; init; }

    /// <summary>
    /// Whether the configuration names no controller but this node: it is one, and leads from the first moment on.
    /// </summary>
    public required bool IsOfOne { get; init; }

    /// <summary><c>controller.quorum.auto.join.enable</c>.</summary>
    public bool IsAutoJoinEnabled { get; init; }

    /// <summary>How this node connects to controllers: as their listener asks for.</summary>
    public ClientSecurity Security { get; init; } = ClientSecurity.Plaintext;

    /// <summary><c>controller.quorum.election.timeout.ms</c>.</summary>
    public required int ElectionTimeoutMs { get; init; }

    /// <summary><c>controller.quorum.election.backoff.max.ms</c>.</summary>
    public required int ElectionBackoffMsMax { get; init; }

    /// <summary><c>controller.quorum.fetch.timeout.ms</c>.</summary>
    public required int FetchTimeoutMs { get; init; }

    /// <summary><c>controller.quorum.request.timeout.ms</c>.</summary>
    public required int RequestTimeoutMs { get; init; }

    /// <summary><c>controller.quorum.retry.backoff.ms</c>.</summary>
    public required int RetryBackoffMs { get; init; }
}
