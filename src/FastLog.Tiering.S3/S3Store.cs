using System.Net;
using System.Net.Http.Headers;
using Amazon.S3;
using Amazon.S3.Model;
using FastLog.Configs;
using FastLog.Tiering.Stores;

namespace FastLog.Tiering.S3;

/// <summary>A store in a bucket of S3, or of what is compatible with it.</summary>
/// <remarks>The SDK lists and deletes. For the bytes of objects it only signs a URL: its own upload copies them, and
/// over plain HTTP hashes them too.</remarks>
public sealed class S3Store(StoreUrl.Bucket bucket, S3Config config) : IObjectStore
{
    private const string Reading = "Reading";
    private const string Deleting = "Deleting";
    private const int DeletesPerRequestMax = 1000;

    private readonly S3Connection _connection = new(bucket.Name, config);
    private readonly S3Uploads _uploads = new(config.KmsKeyId);
    private volatile bool _deletesSingly;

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
            await RunAsync("Writing", name, () => PutAsync(name, parts, cancellation), cancellation)
                .ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public async Task<byte[]> GetAsync(string name, CancellationToken cancellation)
    {
        byte[] bytes = [];
        await RunAsync(Reading, name, GetWholeAsync, cancellation).ConfigureAwait(false);
        return bytes;

        async Task GetWholeAsync()
        {
            using var request = new HttpRequestMessage();
            using var response =
                await _connection.SendAsync(request, bucket.Prefix + name, cancellation).ConfigureAwait(false);
            bytes = await response.Content.ReadAsByteArrayAsync(cancellation).ConfigureAwait(false);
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
    public async Task DeleteAsync(IReadOnlyList<string> names, CancellationToken cancellation)
    {
        foreach (var some in names.Chunk(DeletesPerRequestMax))
        {
            await DeleteSomeAsync(some, cancellation).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _connection.Dispose();

    private Task StepAsync(
        string doing, string name, Func<CancellationToken, Task> request, CancellationToken cancellation) =>
        StoreAttempt.StepAsync(
            token => RunAsync(doing, name, () => request(token), token), isRepeatable: null, cancellation);

    // On the pool: the first request loads the SDK, and any may wait for credentials.
    private async Task RunAsync(string doing, string name, Func<Task> request, CancellationToken cancellation)
    {
        try
        {
            await Task.Run(request, cancellation).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            cancellation.ThrowIfCancellationRequested();
            throw S3Failure.Of($"{doing} s3://{bucket.Name}/{bucket.Prefix}{name}", e, isRead: doing == Reading);
        }
    }

    private async Task PutAsync(string name, ObjectParts parts, CancellationToken cancellation)
    {
        var fault = await _uploads.PutAsync(_connection, bucket.Prefix + name, parts, cancellation)
            .ConfigureAwait(false);
        if (fault is not null)
        {
            await DeleteSomeAsync([name], cancellation).ConfigureAwait(false);
            throw new IOException(fault);
        }
    }

    private async Task GetRangeAsync(
        string name, long position, Memory<byte> destination, CancellationToken cancellation)
    {
        var last = position + destination.Length - 1;
        using var request = new HttpRequestMessage();
        request.Headers.Range = new RangeHeaderValue(position, last);
        using var response =
            await _connection.SendAsync(request, bucket.Prefix + name, cancellation).ConfigureAwait(false);
        var headers = response.Content.Headers;
        var (from, to) = response.StatusCode == HttpStatusCode.PartialContent
            ? (headers.ContentRange?.From, headers.ContentRange?.To)
            : (0, headers.ContentLength - 1);
        if (from != position || to != last)
        {
            throw from == position && to < last
                ? new UnreadableObjectException($"it is shorter than {last + 1} bytes")
                : new IOException("the server ignores the Range header");
        }

        var body = await response.Content.ReadAsStreamAsync(cancellation).ConfigureAwait(false);
        await body.ReadExactlyAsync(destination, cancellation).ConfigureAwait(false);
    }

    private async Task<StoreSteps.Page> ReadPageAsync(
        string prefix, string? after, string? marker, CancellationToken cancellation)
    {
        var request = new ListObjectsV2Request
        {
            BucketName = bucket.Name,
            Prefix = bucket.Prefix + prefix,
            StartAfter = after is null ? null : bucket.Prefix + after,
            ContinuationToken = marker,
        };
        var page = await _connection.Sdk.ListObjectsV2Async(request, cancellation).ConfigureAwait(false);
        return page.Name is null
            ? throw new IOException(S3Failure.NotS3)
            : new StoreSteps.Page(
                [.. (page.S3Objects ?? []).Select(found => found.Key[bucket.Prefix.Length..])],
                page.IsTruncated == true ? page.NextContinuationToken : null);
    }

    private async Task DeleteSomeAsync(string[] names, CancellationToken cancellation)
    {
        List<string> keys = [.. names.Select(name => bucket.Prefix + name)];
        var isAtOnce = !_deletesSingly;
        while (isAtOnce && keys.Count > 0)
        {
            await StepAsync(
                Deleting,
                names[0],
                async token => isAtOnce = await TryDeleteAtOnceAsync(keys, token).ConfigureAwait(false),
                cancellation).ConfigureAwait(false);
        }

        if (!isAtOnce)
        {
            await StoreSteps.DeleteEachAsync(
                names, name => StepAsync(Deleting, name, token => DeleteOneAsync(name, token), cancellation))
                .ConfigureAwait(false);
            _deletesSingly = true;
        }
    }

    // S3 throttles single keys of a request too. Only those stay in the list, for the next request.
    private async Task<bool> TryDeleteAtOnceAsync(List<string> keys, CancellationToken cancellation)
    {
        var request = new DeleteObjectsRequest
        {
            BucketName = bucket.Name,
            Objects = keys.ConvertAll(key => new KeyVersion { Key = key }),
            Quiet = true,
        };
        try
        {
            await _connection.Sdk.DeleteObjectsAsync(request, cancellation).ConfigureAwait(false);
            keys.Clear();
            return true;
        }
        catch (DeleteObjectsException e)
        {
            var left = e.Response.DeleteErrors.FindAll(error => error.Code != S3Failure.NoSuchKey);
            var leftKeys = left.Select(error => error.Key).ToHashSet(StringComparer.Ordinal);
            if (leftKeys.IsProperSubsetOf(keys))
            {
                keys.RemoveAll(key => !leftKeys.Contains(key));
                return true;
            }

            var message =
                $"{left.Count} of {keys.Count} objects could not be deleted; {left[0].Key} failed with {left[0].Code}";
            throw left.Exists(error => S3Failure.IsBusy(error.Code ?? ""))
                ? StoreFailure.Busy(message)
                : StoreFailure.Lasting(message);
        }
        catch (AmazonS3Exception e) when (!S3Failure.IsBusy(e.ErrorCode ?? "") && e.StatusCode
            is HttpStatusCode.BadRequest or HttpStatusCode.MethodNotAllowed or HttpStatusCode.NotImplemented)
        {
            // Google's store has no such request, and older servers want a checksum that the SDK no longer sends.
            return false;
        }
    }

    private async Task DeleteOneAsync(string name, CancellationToken cancellation)
    {
        try
        {
            await _connection.Sdk.DeleteObjectAsync(bucket.Name, bucket.Prefix + name, cancellation)
                .ConfigureAwait(false);
        }
        catch (AmazonS3Exception e) when (e.ErrorCode == S3Failure.NoSuchKey)
        {
            // Amazon's store says nothing of this; Google's does.
        }
    }
}
