using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.Credentials;
using Amazon.Runtime.Signing;
using Amazon.S3;
using Amazon.S3.Model;
using FastLog.Configs;
using FastLog.Tiering.Stores;

namespace FastLog.Tiering.S3;

/// <summary>The SDK's client for one bucket, and the HTTP connections below it. The SDK is loaded by the first request,
/// since that takes a second.</summary>
internal sealed class S3Connection(string bucket, S3Config config) : IDisposable
{
    // What servers other than Amazon's expect in a signature unless they were given a region.
    private const string RegionOfEndpoints = "us-east-1";

    // Ends the name of the bucket that S3 Tables gives a table. Such a bucket takes no presigned URL.
    private const string TableBucketEnding = "--table-s3";

    private static readonly TimeSpan SignatureLifetime = TimeSpan.FromMinutes(15);

    private readonly Lock _lock = new();

    private readonly HttpClient _http = new(new RetryAfterHandler(new SocketsHttpHandler
    {
        ConnectCallback = (context, cancellation) => PoolSocketStream.ConnectAsync(context.DnsEndPoint, cancellation),
        AllowAutoRedirect = false,
        UseCookies = false,
        UseProxy = config.Endpoint?.IsLoopback != true,

        // S3 closes a connection that is idle for 20 s, and its addresses change.
        PooledConnectionIdleTimeout = TimeSpan.FromSeconds(10),
        PooledConnectionLifetime = TimeSpan.FromMinutes(5),
    }))
    {
        Timeout = Timeout.InfiniteTimeSpan,
    };

    private AmazonS3Client? _sdk;

    public AmazonS3Client Sdk
    {
        get
        {
            lock (_lock)
            {
                return _sdk ??= config.AccessKey is var (id, secret)
                    ? new AmazonS3Client(new BasicAWSCredentials(id.Value, secret.Value), SdkConfig())
                    : new AmazonS3Client(SdkConfig());
            }
        }
    }

    /// <summary>Sends a GET or PUT for an object, and returns once the headers of a good answer are there.</summary>
    public async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, string key, CancellationToken cancellation)
    {
        var signed = new GetPreSignedUrlRequest
        {
            BucketName = bucket,
            Key = key,
            Verb = request.Method == HttpMethod.Put ? HttpVerb.PUT : HttpVerb.GET,
            Protocol = Sdk.Config.ServiceURL?.StartsWith("http:", StringComparison.Ordinal) == true
                ? Amazon.S3.Protocol.HTTP
                : Amazon.S3.Protocol.HTTPS,
            Expires = DateTime.UtcNow + SignatureLifetime,
        };

        // S3 refuses a header of its own that the signature does not cover.
        foreach (var (name, value) in request.Headers.NonValidated)
        {
            if (name.StartsWith("x-amz-", StringComparison.Ordinal))
            {
                signed.Headers[name] = value.ToString();
            }
        }

        var url = await Sdk.GetPreSignedURLAsync(signed).WaitAsync(cancellation).ConfigureAwait(false);
        request.RequestUri = new Uri(url);
        if (bucket.EndsWith(TableBucketEnding, StringComparison.Ordinal))
        {
            await SignInHeadersAsync(request, signed.Headers, cancellation).ConfigureAwait(false);
        }

        var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellation)
            .ConfigureAwait(false);
        if (response.IsSuccessStatusCode)
        {
            return response;
        }

        using (response)
        {
            throw await S3Failure.ReadAsync(response, cancellation).ConfigureAwait(false);
        }
    }

    public void Dispose()
    {
        _http.Dispose();
        _sdk?.Dispose();
    }

    /// <summary>Keeps of a presigned URL only the address, which the SDK has chosen by its own rules.</summary>
    private async Task SignInHeadersAsync(
        HttpRequestMessage request, HeadersCollection covered, CancellationToken cancellation)
    {
        request.RequestUri = new Uri(request.RequestUri!.GetLeftPart(UriPartial.Path));
        var unsigned = new AWSSigningRequest { HttpMethod = request.Method, RequestUri = request.RequestUri };
        foreach (var name in covered.Keys)
        {
            unsigned.Headers[name] = covered[name];
        }

        // As in a presigned URL. The checksum protects the body.
        unsigned.Headers["x-amz-content-sha256"] = "UNSIGNED-PAYLOAD";
        var parameters = new AWSSigV4Parameters
        {
            Service = "s3",
            Region = Sdk.Config.AuthenticationRegion is { } region
                ? RegionEndpoint.GetBySystemName(region)
                : Sdk.Config.RegionEndpoint ?? RegionEndpoint.GetBySystemName(RegionOfEndpoints),
            Credentials = config.AccessKey is var (id, secret)
                ? new BasicAWSCredentials(id.Value, secret.Value)
                : await DefaultAWSCredentialsIdentityResolver.GetCredentialsAsync().WaitAsync(cancellation)
                    .ConfigureAwait(false),
        };
        var signed = await AWSSigV4Signer.SignAsync(unsigned, parameters, cancellation).ConfigureAwait(false);
        foreach (var (name, value) in signed.Headers)
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }
    }

    private AmazonS3Config SdkConfig()
    {
        var sdk = new AmazonS3Config
        {
            HttpClientFactory = new OneHttpClient(_http),
            ForcePathStyle = config.IsPathStyle ?? config.Endpoint is not null,
            MaxErrorRetry = 0,

            // Some stores refuse the checksums that the SDK adds by default.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        if (config.Endpoint is { } endpoint)
        {
            sdk.ServiceURL = endpoint.AbsoluteUri;
            sdk.AuthenticationRegion = config.Region ?? RegionOfEndpoints;
        }
        else if (config.Region is { } region)
        {
            sdk.RegionEndpoint = RegionEndpoint.GetBySystemName(region);
        }

        return sdk.ServiceURL is null && sdk.RegionEndpoint is null
            ? throw new IOException($"the bucket's region is not known. Set {S3Config.RegionKey}")
            : sdk;
    }

    private sealed class OneHttpClient(HttpClient http) : HttpClientFactory
    {
        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => http;

        public override bool UseSDKHttpClientCaching(IClientConfig clientConfig) => false;

        public override bool DisposeHttpClientsAfterUse(IClientConfig clientConfig) => false;
    }
}
