using System.Buffers.Text;
using FastLog.Security;

namespace FastLog.Configs;

/// <summary>How a broker reaches Azure Blob Storage. The operator names one way to log in; none is guessed.</summary>
public sealed record AzureConfig
{
    public const string EndpointKey = "fastlog.remote.storage.azure.endpoint";
    public const string AccountKey = "fastlog.remote.storage.azure.account.key";
    public const string SasKey = "fastlog.remote.storage.azure.sas.token";
    public const string IdentityKey = "fastlog.remote.storage.azure.identity";
    public const string ClientIdKey = "fastlog.remote.storage.azure.client.id";
    public const string CredentialKeys = $"{AccountKey}, {SasKey} and {IdentityKey}";
    public const string Managed = "managed";
    public const string Workload = "workload";

    /// <summary><see cref="EndpointKey"/>; null for the account's address in the public cloud.</summary>
    public Uri? Endpoint { get; init; }

    /// <summary><see cref="AccountKey"/>.</summary>
    public Password? SharedKey { get; init; }

    /// <summary><see cref="SasKey"/>, without a leading question mark.</summary>
    public Password? Sas { get; init; }

    /// <summary><see cref="IdentityKey"/>: <see cref="Managed"/>, <see cref="Workload"/> or null.</summary>
    public string? Identity { get; init; }

    /// <summary><see cref="ClientIdKey"/>; null for the identity that the machine or the pod has by default.</summary>
    public string? ClientId { get; init; }

    /// <summary>The key that says how to log in; null when none does, which is enough for a controller.</summary>
    public string? CredentialKey => this switch
    {
        { SharedKey: not null } => AccountKey,
        { Sas: not null } => SasKey,
        { Identity: not null } => IdentityKey,
        _ => null,
    };

    /// <summary>Returns these settings if they can work.</summary>
    /// <exception cref="ConfigException">They cannot. The message shows no value, as that may be a secret.</exception>
    public AzureConfig Checked() => this switch
    {
        _ when new object?[] { SharedKey, Sas, Identity }.Count(one => one is not null) > 1 =>
            throw ConfigException.About(
                CredentialKey!, $"several ways to log in are set (expected only one of {CredentialKeys})"),
        { SharedKey: { } key } when !Base64.IsValid(key.Value) => throw ConfigException.About(
            AccountKey, "this is not an access key (expected the key in Base64, not a connection string)"),
        { Sas: { } token } when !IsSas(token.Value) => throw ConfigException.About(
            SasKey, "this is not a SAS token (expected only what follows the '?' of a SAS URL, including sig=)"),
        { Identity: not (null or Managed or Workload) } => throw ConfigException.About(
            IdentityKey, $"this is not a kind of identity (expected {Managed} or {Workload})"),
        { Identity: null, ClientId: not null } => throw ConfigException.About(
            ClientIdKey, $"only an identity has a client id (expected {IdentityKey} too)"),
        { Identity: not null, Endpoint.Scheme: "http" } => throw ConfigException.About(
            EndpointKey, "an identity's token is sent only over TLS (expected https://HOST)"),
        _ => this,
    };

    private static bool IsSas(string text) =>
        !text.AsSpan().ContainsAny("?#; \"") && $"&{text}".Contains("&sig=", StringComparison.Ordinal);
}
