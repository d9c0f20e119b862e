using System.Net;
using System.Security.Cryptography.X509Certificates;
using FastLog.Broker.Authorization;
using FastLog.Security.Tls;

namespace FastLog.Broker.Schemas;

/// <summary>What a broker and the schema registry beside it have of each other.</summary>
public sealed class RegistryAccess
{
    private readonly ClusterReaders _readers;

    internal RegistryAccess(SchemaTopic topic, ClusterReaders readers, TlsServerChannels? tls) =>
        (Leader, _readers, Tls) = (topic, readers, tls);

    /// <summary>Where the registry's state lies.</summary>
    public ISchemaTopic Topic => Leader;

    /// <summary>The certificates of the registry's listeners; null when none speaks TLS.</summary>
    public TlsServerChannels? Tls { get; }

    /// <summary>Asked for when a topic wants its records validated. While there is none, it takes no records.</summary>
    public Func<ISchemaValidator>? FindValidator { get; set; }

    internal SchemaTopic Leader { get; }

    /// <inheritdoc cref="ClusterReaders.AcceptsTokens"/>
    public bool AcceptsTokens => _readers.AcceptsTokens;

    /// <inheritdoc cref="ClusterReaders.IdentifyAsync"/>
    public Task<HttpUser?> IdentifyOnAsync(
        string listenerName, string? name, string password, X509Certificate2? certificate, IPAddress address) =>
        _readers.IdentifyAsync(listenerName, name, password, certificate, address);

    /// <inheritdoc cref="ClusterReaders.IdentifyByProofAsync"/>
    public Task<HttpUser?> IdentifyByProofAsync(
        string listenerName, string name, Func<byte[], bool> fits, IPAddress address) =>
        _readers.IdentifyByProofAsync(listenerName, name, fits, address);

    /// <inheritdoc cref="ClusterReaders.IdentifyTokenAsync"/>
    public Task<HttpUser> IdentifyTokenAsync(string token, IPAddress address) =>
        _readers.IdentifyTokenAsync(token, address);
}
