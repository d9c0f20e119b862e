using Azure;
using Azure.Core;
using Azure.Core.Pipeline;
using Azure.Identity;
using Azure.Storage;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Specialized;
using FastLog.Configs;
using FastLog.Tiering.Stores;

namespace FastLog.Tiering.Azure;

/// <summary>The SDK's clients for one container, their credentials, and the HTTP connections below them. The first
/// request creates the clients, so that a broker's start does not wait for the SDK.</summary>
internal sealed class AzureConnection : IDisposable
{
    // This is the first version in which a listing can start at a name. The SDK's default is the newest version, which
    // some regions do not have yet.
    private const BlobClientOptions.ServiceVersion Version = BlobClientOptions.ServiceVersion.V2026_02_06;

    private static readonly TimeSpan LoginTimeMax = TimeSpan.FromMinutes(1);
    private static readonly string[] WorkloadVariables = ["AZURE_TENANT_ID", "AZURE_FEDERATED_TOKEN_FILE"];

    private readonly StoreUrl.Container _container;
    private readonly AzureConfig _config;
    private readonly HttpClient _blobHttp;
    private readonly HttpClient _loginHttp;
    private readonly Lazy<TokenCredential> _identity;
    private readonly Lazy<BlobContainerClient> _sdk;

    /// <param name="container">The container.</param>
    /// <param name="config">How to reach it.</param>
    /// <param name="transport">Takes all requests, also those for tokens; null for the network.</param>
    /// <exception cref="ConfigException">No way to log in is set.</exception>
    public AzureConnection(StoreUrl.Container container, AzureConfig config, HttpMessageHandler? transport)
    {
        (_container, _config) = (container, config);
        CredentialKey = config.CredentialKey
            ?? throw new ConfigException($"a store in Azure needs one of {AzureConfig.CredentialKeys}");
        _blobHttp = NewHttp(transport, usesProxy: config.Endpoint?.IsLoopback != true);

        // Only the machine itself reaches its metadata service.
        _loginHttp = NewHttp(transport, usesProxy: config.Identity != AzureConfig.Managed);
        _loginHttp.Timeout = LoginTimeMax;
        _identity = new(NewIdentity);
        _sdk = new(NewClient);
    }

    public string CredentialKey { get; }

    /// <summary>Sends each request once, as a store promises.</summary>
    public BlobContainerClient Sdk => _sdk.Value;

    /// <summary>One blob, whose requests are sent once.</summary>
    public BlockBlobClient BlobOf(string name) => BlobIn(Sdk, name);

    public void Dispose()
    {
        _blobHttp.Dispose();
        _loginHttp.Dispose();
    }

    // The SDK guesses from host and port where a URL names the container, and replaces the rest with the blob's name.
    // Under http://localhost:1234/account, that rest is the container itself, so it has to be put back.
    private static BlockBlobClient BlobIn(BlobContainerClient container, string name) => container.GetBlockBlobClient(
        new BlobUriBuilder(container.Uri).BlobName is { Length: > 0 } rest ? $"{rest}/{name}" : name);

    private static HttpClient NewHttp(HttpMessageHandler? transport, bool usesProxy)
    {
        transport ??= new SocketsHttpHandler
        {
            ConnectCallback = (context, token) => PoolSocketStream.ConnectAsync(context.DnsEndPoint, token),
            AllowAutoRedirect = false,
            UseCookies = false,
            UseProxy = usesProxy,

            // An account gets another address when it fails over.
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
        };
        return new HttpClient(new RetryAfterHandler(transport)) { Timeout = Timeout.InfiniteTimeSpan };
    }

    private static T Configure<T>(T options, HttpClient http)
        where T : ClientOptions
    {
        options.Transport = new HttpClientTransport(http);
        options.Retry.MaxRetries = 0;
        options.Diagnostics.IsLoggingEnabled = false;
        options.Diagnostics.IsDistributedTracingEnabled = false;
        return options;
    }

    private BlobContainerClient NewClient()
    {
        var endpoint = _config.Endpoint?.AbsoluteUri ?? $"https://{_container.Account}.blob.core.windows.net";
        var url = new Uri($"{endpoint.TrimEnd('/')}/{_container.Name}");
        if (string.IsNullOrEmpty(new BlobUriBuilder(url).BlobContainerName))
        {
            // The SDK would take the container for the account, and give all blobs the same URL.
            throw new IOException(
                $"the endpoint names no account. Add /{_container.Account} to {AzureConfig.EndpointKey}");
        }

        var options = Configure(new BlobClientOptions(Version), _blobHttp);
        options.Retry.NetworkTimeout = Timeout.InfiniteTimeSpan;
        options.TransferValidation.Upload.ChecksumAlgorithm = StorageChecksumAlgorithm.MD5;
        options.AddPolicy(new OriginCheck(), HttpPipelinePosition.PerCall);
        return _config switch
        {
            { SharedKey: { } key } => new(url, new StorageSharedKeyCredential(_container.Account, key.Value), options),
            { Sas: { } token } => new(url, new AzureSasCredential(token.Value), options),
            _ => new(url, _identity.Value, options),
        };
    }

    private TokenCredential NewIdentity()
    {
        if (_config.Identity == AzureConfig.Managed)
        {
            return new MachineIdentity(_config.ClientId, _loginHttp);
        }

        if (Array.Find(WorkloadVariables, name => Environment.GetEnvironmentVariable(name) is null or "") is { } unset)
        {
            throw new IOException(
                $"a workload identity needs the variable {unset}. Label the pod with azure.workload.identity/use=true");
        }

        // The pod's variables name the login host, so the public cloud need not be asked about it.
        var options = new WorkloadIdentityCredentialOptions { DisableInstanceDiscovery = true };
        options.ClientId = _config.ClientId ?? options.ClientId;
        return string.IsNullOrEmpty(options.ClientId)
            ? throw new IOException($"the workload identity has no client id. Set {AzureConfig.ClientIdKey}")
            : new WorkloadIdentityCredential(Configure(options, _loginHttp));
    }

    // The page of some web server must not pass for an object or an empty listing.
    private sealed class OriginCheck : HttpPipelineSynchronousPolicy
    {
        public override void OnReceivedResponse(HttpMessage message)
        {
            if (message.Response.Status < 300 && !message.Response.Headers.Contains("x-ms-request-id"))
            {
                throw new IOException(AzureFailure.NotAzure);
            }
        }
    }
}
