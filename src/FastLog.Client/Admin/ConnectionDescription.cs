namespace FastLog.Client;

/// <summary>An open connection to a broker, as the broker sees it.</summary>
public sealed record ConnectionDescription
{
    /// <summary>The broker.</summary>
    public required int BrokerId { get; init; }

    /// <summary>The name of the listener that accepted it.</summary>
    public required string Listener { get; init; }

    /// <summary>The client's address.</summary>
    public required string Host { get; init; }

    /// <summary>The client's port.</summary>
    public required int Port { get; init; }

    /// <summary>Who the client is, such as User:alice; null until it has logged in.</summary>
    public string? Principal { get; init; }

    /// <summary>The client id of its last request.</summary>
    public string? ClientId { get; init; }

    /// <summary>The client's library, if it says so (KIP-511).</summary>
    public string? SoftwareName { get; init; }

    /// <summary>The version of that library.</summary>
    public string? SoftwareVersion { get; init; }

    /// <summary>How long it has been open.</summary>
    public long AgeMs { get; init; }

    /// <summary>The requests that came on it.</summary>
    public long RequestsCount { get; init; }

    /// <summary>The bytes that the broker received.</summary>
    public long ReceivedBytes { get; init; }

    /// <summary>The bytes that the broker sent.</summary>
    public long SentBytes { get; init; }

    /// <summary>The mechanism of its login, such as SCRAM-SHA-512; null without SASL, or from an older broker.
    /// </summary>
    public string? SaslMechanism { get; init; }

    /// <summary>Such as TLSv1.3; null without TLS, or from an older broker.</summary>
    public string? TlsVersion { get; init; }

    /// <summary>Its requests in the last 10 to 15 seconds; null from an older broker.</summary>
    public double? RequestsPerSecond { get; init; }

    /// <summary>What the broker received in that time.</summary>
    public double? ReceivedBytesPerSecond { get; init; }

    /// <summary>What the broker sent in that time.</summary>
    public double? SentBytesPerSecond { get; init; }

    /// <summary>The errors that it has got, without those that clients deal with by themselves, such as
    /// NOT_LEADER_OR_FOLLOWER; null from an older broker.</summary>
    public long? ErrorsCount { get; init; }

    /// <summary>The last of them, such as MESSAGE_TOO_LARGE.</summary>
    public string? LastError { get; init; }
}
