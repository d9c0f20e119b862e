using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.Credentials;
using Amazon.Runtime.Signing;
using FastLog.Configs;

namespace FastLog.Iceberg.Catalogs;

/// <summary>Signs requests for a service of AWS. Region and credentials are found as they are for S3.</summary>
internal sealed class SigV4Login(string service, S3Config config, TimeProvider time) : ICatalogLogin
{
    public string Keys => $"{RestCatalogConfig.SigV4ServiceKey}, {S3Config.RegionKey} and the credentials for S3";

    public async Task AddToAsync(HttpRequestMessage request, CancellationToken cancellation)
    {
        try
        {
            // The SDK may block while it looks for a region or credentials.
            await Task.Run(() => SignAsync(request, cancellation), cancellation)
                .WaitAsync(cancellation).ConfigureAwait(false);
        }
        catch (Exception e) when (!cancellation.IsCancellationRequested)
        {
            // Each source of credentials has exceptions of its own.
            var reason = e.Message.Split('\n')[0].TrimEnd('.', ' ', '\r');
            throw new CatalogException($"Signing a request to the catalog failed: {reason}. Check {Keys}.");
        }
    }

    public bool TryRenew() => false;

    private async Task SignAsync(HttpRequestMessage request, CancellationToken cancellation)
    {
        var region = config.Region is { } name
            ? RegionEndpoint.GetBySystemName(name)
            : FallbackRegionFactory.GetRegionEndpoint();
        var parameters = new AWSSigV4Parameters
        {
            Service = service,
            Region = region ?? throw new IOException("the region is not known"),
            Credentials = config.AccessKey is var (id, secret)
                ? new BasicAWSCredentials(id.Value, secret.Value)
                : await DefaultAWSCredentialsIdentityResolver.GetCredentialsAsync().ConfigureAwait(false),
            SignedAt = time.GetUtcNow().UtcDateTime,
        };
        var unsigned = new AWSSigningRequest { HttpMethod = request.Method, RequestUri = request.RequestUri };
        if (request.Content is { } content)
        {
            unsigned.Content = await content.ReadAsByteArrayAsync(cancellation).ConfigureAwait(false);
            unsigned.Headers["content-type"] = $"{content.Headers.ContentType}";
        }

        var signed = await AWSSigV4Signer.SignAsync(unsigned, parameters, cancellation).ConfigureAwait(false);
        foreach (var (header, value) in signed.Headers)
        {
            request.Headers.TryAddWithoutValidation(header, value);
        }
    }
}
