using System.Net.Http.Headers;
using Azure;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using FastLog.Configs;
using FastLog.Tiering.Stores;

namespace FastLog.Tiering.Azure;

/// <summary>A store in a container of Azure Blob Storage. Each object is a block blob.</summary>
public sealed class AzureStore : IObjectStore
{
    private const string Reading = "Reading";
    private const string UseFlatAccount = "Use a storage account without a hierarchical namespace";
    private const int NamesPerPageMax = 1000;

    private readonly StoreUrl.Container _container;
    private readonly AzureConnection _connection;
    private volatile bool _isAccountChecked;

    public AzureStore(StoreUrl.Container container, AzureConfig config)
        : this(container, config, transport: null)
    {
    }

    internal AzureStore(StoreUrl.Container container, AzureConfig config, HttpMessageHandler? transport)
    {
        _container = container;
        _connection = new AzureConnection(container, config, transport);
    }

    /// <inheritdoc/>
    public async Task PutAsync(
        string name,
        long sizeInBytes,
        uint crc,
        Func<Task<ReadOnlyMemory<byte>>> nextPartAsync,
        CancellationToken cancellation)
    {
        var parts = new ObjectParts(sizeInBytes, crc, nextPartAsync);
        await using (parts.ConfigureAwait(false))
        {
            var upload = new AzureUpload(UrlOf(name), parts, SendAsync);
            await Task.Run(() => upload.RunAsync(cancellation), cancellation).ConfigureAwait(false);
        }

        Task SendAsync(Func<BlockBlobClient, CancellationToken, Task> request, Predicate<IOException>? isRepeatable) =>
            StoreAttempt.StepAsync(
                token => RunAsync("Writing", name, () => request(BlobOf(name), token), token),
                isRepeatable,
                cancellation);
    }

    /// <inheritdoc/>
    public async Task<byte[]> GetAsync(string name, CancellationToken cancellation)
    {
        byte[] bytes = [];
        await RunAsync(Reading, name, GetWholeAsync, cancellation).ConfigureAwait(false);
        return bytes;

        async Task GetWholeAsync()
        {
            var response = await BlobOf(name).DownloadContentAsync(cancellation).ConfigureAwait(false);
            bytes = response.Value.Content.ToArray();
        }
    }

    /// <inheritdoc/>
    public Task ReadAsync(string name, long position, Memory<byte> destination, CancellationToken cancellation) =>
        destination.IsEmpty
            ? Task.CompletedTask
            : RunAsync(Reading, name, () => GetRangeAsync(name, position, destination, cancellation), cancellation);

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> ListAsync(string prefix, string? after, CancellationToken cancellation) =>
        StoreSteps.ListAsync(async marker =>
        {
            var page = default(StoreSteps.Page);
            await StepAsync(
                "Listing",
                prefix,
                async token => page = await ReadPageAsync(prefix, after, marker, token).ConfigureAwait(false),
                cancellation).ConfigureAwait(false);
            return page;
        });

    /// <inheritdoc/>
    public Task DeleteAsync(IReadOnlyList<string> names, CancellationToken cancellation) => StoreSteps.DeleteEachAsync(
        names, name => StepAsync("Deleting", name, token => DeleteOneAsync(name, token), cancellation));

    /// <inheritdoc/>
    public void Dispose() => _connection.Dispose();

    private BlockBlobClient BlobOf(string name) => _connection.BlobOf(_container.Prefix + name);

    private string UrlOf(string name) => $"azure://{_container.Account}/{_container.Name}/{_container.Prefix}{name}";

    private Task StepAsync(
        string doing, string name, Func<CancellationToken, Task> request, CancellationToken cancellation) =>
        StoreAttempt.StepAsync(
            token => RunAsync(doing, name, () => request(token), token), isRepeatable: null, cancellation);

    // Requests run on the pool, because the first one loads the SDK, and any may wait for a token.
    private async Task RunAsync(string doing, string name, Func<Task> request, CancellationToken cancellation)
    {
        try
        {
            if (!_isAccountChecked)
            {
                await Task.Run(() => CheckAccountAsync(cancellation), cancellation).ConfigureAwait(false);
                _isAccountChecked = true;
            }

            await Task.Run(request, cancellation).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            cancellation.ThrowIfCancellationRequested();
            throw AzureFailure.Of($"{doing} {UrlOf(name)}", e, isRead: doing == Reading, _connection.CredentialKey);
        }
    }

    // A Data Lake account lists directories too, and in another order, so a restore could overlook objects.
    private async Task CheckAccountAsync(CancellationToken cancellation)
    {
        try
        {
            var account = await _connection.Sdk.GetAccountInfoAsync(cancellation).ConfigureAwait(false);
            if (account.Value.IsHierarchicalNamespaceEnabled)
            {
                throw new IOException($"the account is one of Data Lake Storage. {UseFlatAccount}");
            }
        }
        catch (RequestFailedException e) when (e.Status is 400 or 403)
        {
            // Credentials may allow all that a broker needs, and not this question. Listings check their order too.
        }
    }

    private async Task GetRangeAsync(
        string name, long position, Memory<byte> destination, CancellationToken cancellation)
    {
        var options = new BlobDownloadOptions { Range = new HttpRange(position, destination.Length) };
        var response = await BlobOf(name).DownloadStreamingAsync(options, cancellation).ConfigureAwait(false);
        using var download = response.Value;
        var last = position + destination.Length - 1;
        var (from, to) = ContentRangeHeaderValue.TryParse(download.Details.ContentRange, out var range)
            ? (range.From, range.To)
            : (0, download.Details.ContentLength - 1);
        if (from != position || to != last)
        {
            // Azurite answers with no bytes, and not with 416, when a range begins exactly at the end.
            throw (from == position && to < last) || response.GetRawResponse().Headers.ContentLength == 0
                ? new UnreadableObjectException($"it is shorter than {last + 1} bytes")
                : new IOException("the server ignores the range of a read");
        }

        await download.Content.ReadExactlyAsync(destination, cancellation).ConfigureAwait(false);
    }

    private async Task<StoreSteps.Page> ReadPageAsync(
        string prefix, string? after, string? marker, CancellationToken cancellation)
    {
        var options = new GetBlobsOptions
        {
            Prefix = _container.Prefix + prefix,
            StartFrom = after?.StartsWith(prefix, StringComparison.Ordinal) == true ? _container.Prefix + after : null,
        };
        var page = await _connection.Sdk.GetBlobsAsync(options, cancellation).AsPages(marker, NamesPerPageMax)
            .FirstAsync(cancellation).ConfigureAwait(false);
        var listed = page.Values.Select(blob => blob.Name[_container.Prefix.Length..]).ToList();
        if (!listed.SequenceEqual(listed.Order(StringComparer.Ordinal)))
        {
            throw new IOException($"the names are not in order. {UseFlatAccount}");
        }

        // Azure includes the name that it starts from.
        return new(listed.FindAll(name => string.CompareOrdinal(name, after) > 0), page.ContinuationToken);
    }

    private async Task DeleteOneAsync(string name, CancellationToken cancellation)
    {
        try
        {
            await BlobOf(name).DeleteAsync(cancellationToken: cancellation).ConfigureAwait(false);
        }
        catch (RequestFailedException e) when (e.ErrorCode == AzureFailure.BlobNotFound)
        {
            // The SDK's DeleteIfExists would hide a missing container too.
        }
    }
}
