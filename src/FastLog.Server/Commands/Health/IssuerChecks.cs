using FastLog.Cluster.Health;
using FastLog.Configs;
using FastLog.Security.Authentication.Tokens;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Server.Commands.Health;

/// <summary>Fetches the keys of OAuth issuers, as a node does when it starts.</summary>
internal static class IssuerChecks
{
    /// <summary>One check for each source of keys that a listener uses.</summary>
    public static Task<HealthCheck[]> OfAsync(BrokerConfig config, CancellationToken cancellationToken) => Task.WhenAll(
        config.SaslListeners.Values.SelectMany(listener => listener.Mechanisms)
            .Select(mechanism => mechanism.Keys).OfType<KeySetOptions>().Distinct()
            .Select(keys => CheckAsync(keys, cancellationToken)));

    private static async Task<HealthCheck> CheckAsync(KeySetOptions options, CancellationToken cancellationToken)
    {
        await using var source = new KeySetSource(options, NullLogger.Instance, TimeProvider.System);
        await source.FirstAttempt.WaitAsync(cancellationToken).ConfigureAwait(false);
        return source.Problem is { } problem
            ? SigningKeysCheck.Of(problem)
            : HealthCheck.Ok(SigningKeysCheck.Name, $"{options.ShownUrl} has {source.Current.Count} usable key(s)");
    }
}
