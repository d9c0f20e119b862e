using System.Globalization;
using FastLog.Cluster.Health;
using FastLog.Configs;

namespace FastLog.Server.Commands.Health;

/// <summary>Warns before a broker's SAS for Azure expires, since a new one needs a restart.</summary>
internal static class SasCheck
{
    private const string Name = "remote-storage-sas";
    private const string Advice =
        $"Put a new SAS in {AzureConfig.SasKey} and restart the brokers one by one, or use {AzureConfig.IdentityKey}.";

    private static readonly TimeSpan WarningTime = TimeSpan.FromDays(30);

    /// <summary>One check if the broker logs in with a SAS; otherwise none.</summary>
    public static IEnumerable<HealthCheck> Of(BrokerConfig config, DateTimeOffset now) =>
        config is { IsBroker: true, Tiering: { Url: { } url, Azure.Sas: { } sas } }
        && url.StartsWith("azure:", StringComparison.OrdinalIgnoreCase)
            ? [Judge(sas.Value.Split('&').Min(ExpiryIn), now)]
            : [];

    private static HealthCheck Judge(DateTimeOffset? expiry, DateTimeOffset now) => expiry switch
    {
        null => HealthCheck.Ok(Name, "the SAS names no expiry; look it up in the container's stored access policy"),
        _ when expiry <= now => HealthCheck.Failed(Name, $"the SAS expired at {expiry:u}", Advice),
        _ when expiry <= now + WarningTime => HealthCheck.Warning(Name, $"the SAS expires at {expiry:u}", Advice),
        _ => HealthCheck.Ok(Name, $"the SAS is valid until {expiry:u}"),
    };

    // A user delegation SAS also ends with the key that signed it (ske).
    private static DateTimeOffset? ExpiryIn(string field) =>
        field.Split('=') is ["se" or "ske", var value] && DateTimeOffset.TryParse(
            Uri.UnescapeDataString(value), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var expiry)
            ? expiry
            : null;
}
