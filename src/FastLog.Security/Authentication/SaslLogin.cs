using FastLog.Security.Authentication.Kerberos;
using FastLog.Security.Authentication.Scram;
using FastLog.Security.Authentication.Tokens;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Security.Authentication;

/// <summary>Logs the connections of one client in.</summary>
public sealed class SaslLogin
{
    private readonly Func<string, ILogger, CancellationToken, ValueTask<ISaslClient>> _begin;

    /// <summary>Takes the login apart; nobody is asked for anything yet.</summary>
    /// <exception cref="FormatException">It cannot be used; the message names the key and holds no secret.</exception>
    public SaslLogin(SaslClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        Mechanism = options.Mechanism;
        var login = SaslKeys.Login(key => key == SaslKeys.Jaas ? options.JaasConfig?.Value : null, Mechanism);
        if (Mechanism == SaslMechanism.OAuthBearer)
        {
            var tokens = new TokenSource(options, login);
            _begin = (_, logger, cancellation) => tokens.BeginAsync(logger, cancellation);
            return;
        }

        if (Mechanism == SaslMechanism.Gssapi)
        {
            var (kerberos, service) = (KerberosLogin.Of(login), ServiceOf(options, login));
            _begin = (host, logger, cancellation) => new(TicketSource.Of(kerberos)
                .BeginAsync(service, host, options.TicketRenewWindowFactor, logger, cancellation));
            return;
        }

        if (login?.Find("username") is not { Length: > 0 } name
            || login.Find("password") is not { Length: > 0 } password)
        {
            throw new FormatException(
                $"{SaslKeys.Jaas}: {Mechanism} needs a name and a password (expected {JaasLogin.ClassOf(Mechanism)} "
                + "required username=\"...\" password=\"...\";)");
        }

        var isToken = string.Equals(login.Find("tokenauth"), "true", StringComparison.OrdinalIgnoreCase);
        _begin = (_, _, _) => ValueTask.FromResult<ISaslClient>(
            Mechanism == SaslMechanism.Plain
                ? new PlainClient(name, password)
                : new ScramClient(ScramMechanism.Of(Mechanism)!, name, password, SaslNonce.Create(), isToken));
    }

    /// <summary>The mechanism.</summary>
    public string Mechanism { get; }

    /// <summary>Begins to log one connection in.</summary>
    /// <param name="host">The host that it goes to, which is part of a broker's Kerberos principal.</param>
    /// <param name="cancellation">Gives up waiting for a token or a ticket.</param>
    /// <exception cref="SaslException">There is no token or ticket to log in with.</exception>
    public ValueTask<ISaslClient> BeginAsync(string host, CancellationToken cancellation) =>
        BeginAsync(host, NullLogger.Instance, cancellation);

    /// <summary>The same, with a warning when a token or a ticket cannot be renewed.</summary>
    internal ValueTask<ISaslClient> BeginAsync(string host, ILogger logger, CancellationToken cancellation) =>
        _begin(host, logger, cancellation);

    private static string ServiceOf(SaslClientOptions options, JaasLogin? login)
    {
        const string key = KerberosLogin.ServiceNameKey;
        var (set, inLogin) = (options.KerberosServiceName, login?.Find("serviceName"));
        return set is not null && inLogin is not null && set != inLogin
            ? throw new FormatException($"{key}: '{set}' differs from serviceName=\"{inLogin}\" in {SaslKeys.Jaas}")
            : set ?? inLogin ?? throw new FormatException(
                $"{key}: GSSAPI needs the first part of the brokers' principals (expected a name such as kafka)");
    }
}
