using FastLog.Network;
using FastLog.Security;
using FastLog.Security.Tls;

namespace FastLog.Broker.Requests;

/// <summary>Makes the principal of a connection from what its handshake proved.</summary>
/// <param name="rulesOf">How the names of certificates become principals on a listener; null where they do not.</param>
public sealed class KafkaPrincipalBuilder(Func<string, PrincipalMappingRules?> rulesOf)
{
    /// <summary>Knows nobody.</summary>
    public static KafkaPrincipalBuilder OfPlaintext { get; } = new(_ => null);

    /// <summary>The principal that a new connection starts with: whom its certificate names, or
    /// <see cref="KafkaPrincipal.Anonymous"/>.</summary>
    /// <exception cref="System.Security.Authentication.AuthenticationException">No rule fits the
    /// certificate.</exception>
    public KafkaPrincipal Build(Connection connection) =>
        connection.PeerCertificate is { } certificate && rulesOf(connection.ListenerName) is { } rules
            ? rules.PrincipalOf(certificate)
            : KafkaPrincipal.Anonymous;
}
