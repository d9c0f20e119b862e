namespace FastLog.Broker.Usage;

/// <summary>Connections that agree in user, client id and address count as one client.</summary>
internal sealed class UsageClient(string? user, string? clientId, string? host) : IEquatable<UsageClient>
{
    /// <summary>Stands for the user where the broker itself writes or reads. A principal always has a colon.</summary>
    public const string BrokerUser = "(broker)";

    /// <summary>Stands for the user of a client that has not logged in.</summary>
    public const string NoUser = "(no login)";

    private const int ClientIdLengthMax = 200;

    private readonly int _hash = HashCode.Combine(user, Shorten(clientId), host);

    /// <summary>The broker's own writes: coordinators, mirrors, schemas and dead letters.</summary>
    public static UsageClient Broker { get; } = new(BrokerUser, null, null);

    /// <summary>All clients that found no room, not even under their user.</summary>
    public static UsageClient Others { get; } = new(null, null, null);

    public string? User { get; } = user;

    public string? ClientId { get; } = Shorten(clientId);

    public string? Host { get; } = host;

    /// <summary>All clients of the same user that found no room.</summary>
    public UsageClient OthersOfUser => field ??= new(User, null, null);

    public bool Equals(UsageClient? other) =>
        ReferenceEquals(this, other)
        || (other is not null && User == other.User && ClientId == other.ClientId && Host == other.Host);

    public override bool Equals(object? obj) => Equals(obj as UsageClient);

    public override int GetHashCode() => _hash;

    private static string? Shorten(string? text) => text?[..Math.Min(text.Length, ClientIdLengthMax)];
}
