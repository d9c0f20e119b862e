using System.Net;
using System.Net.Http.Headers;
using Amazon.S3;
using Amazon.S3.Model;
using FastLog.Configs;

namespace FastLog.Tiering.Stores;

/// <summary>A store in a bucket of S3, or of what is compatible with it.</summary>
/// <remarks>The SDK lists and deletes. For the bytes of objects it only signs a URL: its own upload copies them, and
/// over plain HTTP hashes them too.</remarks>
internal sealed class S3Store(StoreUrl.Bucket bucket, S3Config config) : IObjectStore
{
    private const int DeletesPerRequestMax = 1000;
    private const int SingleDeletesAtOnce = 8;

    // A larger body waits for the server's consent. Otherwise a refusal shows only as a connection that breaks.
    private const int UnaskedBodyBytesMax = 64 * 1024;

    private readonly S3Connection _connection = new(bucket.Name, config);
    private volatile bool _deletesSingly;

    /// <inheritdoc/>
    public async Task PutAsync(
        string name, long sizeInBytes, Func<Task<ReadOnlyMemory<byte>>> nextPartAsync, CancellationToken cancellation)
    {
        var parts = new ObjectParts(sizeInBytes, nextPartAsync);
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
        await RunAsync("Reading", name, GetWholeAsync, cancellation).ConfigureAwait(false);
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
            : RunAsync("Reading", name, () => GetRangeAsync(name, position, destination, cancellation), cancellation);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> ListAsync(string prefix, string? after, CancellationToken cancellation)
    {
        List<string> names = [];
        await RunAsync("Listing", prefix, () => ListAsync(prefix, after, names, cancellation), cancellation)
            .ConfigureAwait(false);
        return names;
    }

    /// <inheritdoc/>
    public async Task DeleteAsync(IReadOnlyList<string> names, CancellationToken cancellation)
    {
        foreach (var some in names.Chunk(DeletesPerRequestMax))
        {
            await RunAsync("Deleting", some[0], () => DeleteSomeAsync(some, cancellation), cancellation)
                .ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _connection.Dispose();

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
            throw S3Failure.Of($"{doing} s3://{bucket.Name}/{bucket.Prefix}{name}", e);
        }
    }

    private async Task PutAsync(string name, ObjectParts parts, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage { Method = HttpMethod.Put, Content = new PartsContent(parts) };
        request.Headers.ExpectContinue = parts.SizeInBytes > UnaskedBodyBytesMax;
        using var response =
            await _connection.SendAsync(request, bucket.Prefix + name, cancellation).ConfigureAwait(false);
        if (!response.Headers.NonValidated.Contains("ETag"))
        {
            throw new IOException(S3Failure.NotS3);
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
            throw new IOException(from == position && to < last
                ? $"it is shorter than {last + 1} bytes"
                : "the server ignores the Range header");
        }

        var body = await response.Content.ReadAsStreamAsync(cancellation).ConfigureAwait(false);
        await body.ReadExactlyAsync(destination, cancellation).ConfigureAwait(false);
    }

    private async Task ListAsync(string prefix, string? after, List<string> names, CancellationToken cancellation)
    {
        var request = new ListObjectsV2Request
        {
            BucketName = bucket.Name,
            Prefix = bucket.Prefix + prefix,
            StartAfter = after is null ? null : bucket.Prefix + after,
        };

        // A page may be empty although more follow, as in a bucket that keeps versions.
        do
        {
            var page = await _connection.Sdk.ListObjectsV2Async(request, cancellation).ConfigureAwait(false);
            if (page.Name is null)
            {
                throw new IOException(S3Failure.NotS3);
            }

            names.AddRange((page.S3Objects ?? []).Select(found => found.Key[bucket.Prefix.Length..]));
            request.ContinuationToken = page.IsTruncated == true ? page.NextContinuationToken : null;
        }
        while (names.Count == 0 && request.ContinuationToken is not null);
    }

    private async Task DeleteSomeAsync(string[] names, CancellationToken cancellation)
    {
        if (_deletesSingly || !await TryDeleteAtOnceAsync(names, cancellation).ConfigureAwait(false))
        {
            var options = new ParallelOptions
            {
                MaxDegreeOfParallelism = SingleDeletesAtOnce,
                CancellationToken = cancellation,
            };
            await Parallel.ForEachAsync(names, options, DeleteOneAsync).ConfigureAwait(false);
            _deletesSingly = true;
        }
    }

    private async Task<bool> TryDeleteAtOnceAsync(string[] names, CancellationToken cancellation)
    {
        var request = new DeleteObjectsRequest
        {
            BucketName = bucket.Name,
            Objects = [.. names.Select(name => new KeyVersion { Key = bucket.Prefix + name })],
            Quiet = true,
        };
        try
        {
            await _connection.Sdk.DeleteObjectsAsync(request, cancellation).ConfigureAwait(false);
            return true;
        }
        catch (DeleteObjectsException e)
        {
            return e.Response.DeleteErrors.FindAll(error => error.Code != S3Failure.NoSuchKey) is [var first, ..] left
                ? throw new IOException($"{left.Count} of {names.Length} objects stay, {first.Key} with {first.Code}")
                : true;
        }
        catch (AmazonS3Exception e) when (e.StatusCode
            is HttpStatusCode.BadRequest or HttpStatusCode.MethodNotAllowed or HttpStatusCode.NotImplemented)
        {
            // Google's store has no such request, and older servers want a checksum that the SDK no longer sends.
            return false;
        }
    }

    private async ValueTask DeleteOneAsync(string name, CancellationToken cancellation)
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

    private sealed class PartsContent(ObjectParts parts) : HttpContent
    {
        protected override bool TryComputeLength(out long length)
        {
            length = parts.SizeInBytes;
            return true;
        }

        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, CancellationToken.None);

        protected override async Task SerializeToStreamAsync(
            Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            while (parts.HasMore)
            {
                var part = await parts.NextAsync().ConfigureAwait(false);
                await stream.WriteAsync(part, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
