using FastLog.Security;
using FastLog.Security.Authorization;
using FastLog.Security.Properties;
using Microsoft.Extensions.Logging;

namespace FastLog.Broker.Authorization;

/// <summary>
/// Writes down who was refused what, and at debug level what was allowed, under the name that Kafka's log of it has.
/// Names are clients' texts, so they are shown without control characters.
/// </summary>
internal sealed class AuditLog(ILoggerFactory loggers)
{
    /// <summary>The name of the logger.</summary>
    public const string Category = "kafka.authorizer.logger";

    // The longest name that Kafka allows a topic, and then some for groups.
    private const int NameLengthMax = 1_000;

    private readonly ILogger _log = loggers.CreateLogger(Category);

    /// <summary>Whether anybody wants to know what is allowed.</summary>
    public bool TellsAllowed => _log.IsEnabled(LogLevel.Debug);

    /// <summary>One decision.</summary>
    /// <param name="isAllowed">What it was.</param>
    /// <param name="principal">Who asked.</param>
    /// <param name="host">Where from.</param>
    /// <param name="right">What he needs for it.</param>
    /// <param name="name">The resource's name.</param>
    /// <param name="api">The request that he needs it for.</param>
    public void Write<TApi>(
        bool isAllowed, KafkaPrincipal principal, string host, Right right, string name, TApi api) => _log.Log(
        isAllowed ? LogLevel.Debug : LogLevel.Information,
        "{Principal} is {Decision}: {Operation} on {ResourceType} {ResourceName}, from {Host} for {Api}",
        Quoted.Plain(principal.ToString(), NameLengthMax),
        isAllowed ? "allowed" : "denied",
        right.Operation,
        right.Resource,
        Quoted.Value(name, NameLengthMax),
        host,
        api);
}
