using System.Buffers.Binary;
using System.Net;
using Amazon.S3;
using FastLog.Tiering.Stores;

namespace FastLog.Tiering.S3;

/// <summary>
/// Writes objects so that no changed byte goes unnoticed. The server checks the CRC-32C and says so. Where it ignores
/// or refuses the checksum, the object is read back. A refusal may have had another cause, so the checksum is offered
/// again now and then.
/// </summary>
/// <param name="kmsKeyId">The key for SSE-KMS; null for the bucket's default encryption.</param>
internal sealed class S3Uploads(string? kmsKeyId)
{
    private const string ChecksumHeader = "x-amz-checksum-crc32c";
    private const string EncryptionHeader = "x-amz-server-side-encryption";
    private const string Kms = "aws:kms";

    // A larger body waits for the server's consent. Otherwise a refusal shows only as a connection that breaks.
    private const int UnaskedBodyBytesMax = 64 * 1024;

    // A server that does refuse the checksum costs one more request in so many.
    private const int UploadsPerOffer = 16;

    private volatile bool _hasChecked;
    private volatile bool _isRefused;
    private int _omittedCount;

    private bool OmitsChecksum => _isRefused && !_hasChecked;

    /// <summary>Returns what is wrong with the object that the server has stored; null when nothing is.</summary>
    public async Task<string?> PutAsync(
        S3Connection connection, string key, ObjectParts parts, CancellationToken cancellation)
    {
        var first = parts.HasMore ? await parts.NextAsync().ConfigureAwait(false) : default;
        var isRepeatable = first.Length == parts.SizeInBytes;
        var isOffered = !OmitsChecksum
            || (isRepeatable && Interlocked.Increment(ref _omittedCount) % UploadsPerOffer == 0);
        var checksum = isOffered ? Encode(parts.Crc) : null;
        try
        {
            return await SendAsync(checksum).ConfigureAwait(false);
        }
        catch (AmazonS3Exception) when (OmitsChecksum && isOffered && isRepeatable)
        {
            // Parts come only once, so a larger object is left to the caller's next try.
            return await SendAsync(null).ConfigureAwait(false);
        }

        async Task<string?> SendAsync(string? sent)
        {
            using var request = NewRequest(new PartsContent(first, parts), sent);
            try
            {
                using var response = await connection.SendAsync(request, key, cancellation).ConfigureAwait(false);
                if (HeaderOf(response, "ETag") is null)
                {
                    throw new IOException(S3Failure.NotS3);
                }

                if (kmsKeyId is not null && HeaderOf(response, EncryptionHeader) != Kms)
                {
                    return S3Failure.NotEncrypted;
                }

                if (sent is not null && HeaderOf(response, ChecksumHeader) == sent)
                {
                    _hasChecked = true;
                    return null;
                }
            }
            catch (AmazonS3Exception refusal) when (!_hasChecked && S3Failure.MayBeAboutHeader(refusal))
            {
                // When it refuses a request without the checksum too, the checksum was not the reason.
                _isRefused = sent is not null;
                throw;
            }

            var isSame = await ReadBackAsync(connection, key, parts, cancellation).ConfigureAwait(false);
            return isSame ? null : ObjectParts.Changed;
        }
    }

    private static string Encode(uint crc)
    {
        Span<byte> bytes = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, crc);
        return Convert.ToBase64String(bytes);
    }

    private static string? HeaderOf(HttpResponseMessage response, string name) =>
        response.Headers.NonValidated.TryGetValues(name, out var value) ? value.ToString() : null;

    private static async Task<bool> ReadBackAsync(
        S3Connection connection, string key, ObjectParts parts, CancellationToken cancellation)
    {
        var isSame = false;
        await StoreAttempt.StepAsync(CompareAsync, isRepeatable: null, cancellation).ConfigureAwait(false);
        return isSame;

        async Task CompareAsync(CancellationToken token)
        {
            try
            {
                using var request = new HttpRequestMessage();
                using var response = await connection.SendAsync(request, key, token).ConfigureAwait(false);
                var body = await response.Content.ReadAsStreamAsync(token).ConfigureAwait(false);
                isSame = await parts.MatchAsync((_, bytes) => body.ReadAsync(bytes, token)).ConfigureAwait(false);
            }
            catch (Exception e) when (e is AmazonS3Exception or HttpRequestException)
            {
                throw S3Failure.Of("reading it back", e, isRead: false);
            }
        }
    }

    private HttpRequestMessage NewRequest(PartsContent content, string? checksum)
    {
        var request = new HttpRequestMessage { Method = HttpMethod.Put, Content = content };
        request.Headers.ExpectContinue = content.Headers.ContentLength > UnaskedBodyBytesMax;
        if (checksum is not null)
        {
            request.Headers.Add(ChecksumHeader, checksum);
        }

        if (kmsKeyId is not null)
        {
            request.Headers.Add(EncryptionHeader, Kms);
            request.Headers.Add(EncryptionHeader + "-aws-kms-key-id", kmsKeyId);
        }

        return request;
    }

    private sealed class PartsContent(ReadOnlyMemory<byte> first, ObjectParts parts) : HttpContent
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
            await stream.WriteAsync(first, cancellationToken).ConfigureAwait(false);
            while (parts.HasMore)
            {
                var part = await parts.NextAsync().ConfigureAwait(false);
                await stream.WriteAsync(part, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
