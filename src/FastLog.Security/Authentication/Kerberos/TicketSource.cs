using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace FastLog.Security.Authentication.Kerberos;

/// <summary>The tickets of one login. With a keytab they are kept in memory, and the first connection after most of
/// their life gets new ones; a ticket cache is renewed by whoever filled it.</summary>
internal sealed class TicketSource
{
    // The library keeps a cache in memory until the process ends, so clients with the same login share one.
    private static readonly ConcurrentDictionary<KerberosLogin, TicketSource> Sources = [];

    private readonly KerberosLogin _login;
    private readonly BlockingCalls _calls = new();
    private readonly string _ownCache = $"MEMORY:{Guid.NewGuid():N}";
    private long _filledAt = Stopwatch.GetTimestamp();
    private TimeSpan _lifetime;

    private TicketSource(KerberosLogin login) => _login = login;

    private TimeSpan Age => Stopwatch.GetElapsedTime(_filledAt);

    public static TicketSource Of(KerberosLogin login) => Sources.GetOrAdd(login, key => new TicketSource(key));

    /// <summary>Begins to log in to a service on a host.</summary>
    /// <exception cref="SaslException">There is no ticket for it.</exception>
    public Task<ISaslClient> BeginAsync(
        string service, string host, double renewal, ILogger logger, CancellationToken cancellation) =>
        _calls.RunAsync<ISaslClient>(() => Begin(service, host, renewal, logger), cancellation);

    private GssapiClient Begin(string service, string host, double renewal, ILogger logger)
    {
        using var context = new KerberosContext();
        if (_login.UsesKeytab && Age >= _lifetime * renewal)
        {
            Renew(context, logger);
        }

        var cache = _login.UsesKeytab ? _ownCache : _login.TicketCache ?? context.DefaultCache;
        // The KDC may spell a keytab's principal otherwise, and the cache is this login's in any case.
        context.GetTicket(cache, _login.UsesKeytab ? null : _login.Principal, service, host);
        _ = Krb5.InitiateWith(out _, cache, 0);
        return new GssapiClient($"{service}/{host}");
    }

    private void Renew(KerberosContext context, ILogger logger)
    {
        try
        {
            var askedAt = Stopwatch.GetTimestamp();
            _lifetime = context.FillCache(_ownCache, _login.Keytab, _login.Principal!);
            _filledAt = askedAt;
        }
        catch (SaslException e) when (Age < _lifetime)
        {
            // The tickets are good for a while yet, and the next connection asks again.
            logger.LogWarning("the tickets of {Principal} were not renewed: {Reason}", _login.Principal, e.Message);
        }
    }
}
