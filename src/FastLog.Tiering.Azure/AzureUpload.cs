using System.Buffers;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using FastLog.Records;
using FastLog.Tiering.Stores;

namespace FastLog.Tiering.Azure;

/// <summary>
/// Writes one object so that no changed byte goes unnoticed. Azure knows no CRC-32C, and wants a request's checksum
/// before its body. So the bytes go through a buffer: the object's CRC-32C is checked there, and the server checks the
/// MD5 of each request. Blocks are invisible until their list is committed, and Azure discards others after a week.
/// </summary>
internal sealed class AzureUpload(string url, ObjectParts parts, AzureUpload.Send sendAsync)
{
    // A blob may have 50,000 blocks, which is about a hundred times the largest segment.
    public const int BlockBytes = 4 * 1024 * 1024;

    private ReadOnlyMemory<byte> _rest;
    private uint _crc;

    /// <summary>Sends one request for the blob, as <see cref="StoreAttempt.StepAsync"/> does.</summary>
    public delegate Task Send(
        Func<BlockBlobClient, CancellationToken, Task> request, Predicate<IOException>? isRepeatable = null);

    private bool HasMore => parts.HasMore || !_rest.IsEmpty;

    public async Task RunAsync(CancellationToken cancellation)
    {
        var buffer = ArrayPool<byte>.Shared.Rent((int)Math.Min(parts.SizeInBytes, BlockBytes));
        if (parts.SizeInBytes <= BlockBytes)
        {
            var count = await FillAsync(buffer, cancellation).ConfigureAwait(false);
            await sendAsync(
                (blob, token) => blob.UploadAsync(BodyOf(buffer, count), new BlobUploadOptions(), token),
                isRepeatable: StoreFailure.IsBusy).ConfigureAwait(false);
        }
        else
        {
            await SendBlocksAsync(buffer, cancellation).ConfigureAwait(false);
        }

        // A request that has failed may still be reading the buffer, so only a success returns it.
        ArrayPool<byte>.Shared.Return(buffer);
    }

    private static MemoryStream BodyOf(byte[] buffer, int count) => new(buffer, 0, count, writable: false);

    private async Task SendBlocksAsync(byte[] buffer, CancellationToken cancellation)
    {
        List<string> ids = [];
        while (HasMore)
        {
            // With random ids, a late block of an earlier attempt cannot replace one of these.
            ids.Add(Convert.ToBase64String(Guid.NewGuid().ToByteArray()));
            var count = await FillAsync(buffer, cancellation).ConfigureAwait(false);
            await sendAsync((blob, token) =>
                blob.StageBlockAsync(ids[^1], BodyOf(buffer, count), new BlockBlobStageBlockOptions(), token))
                .ConfigureAwait(false);
        }

        // Repeated also without an answer: the alternative is to send all blocks again.
        await sendAsync((blob, token) => blob.CommitBlockListAsync(ids, new CommitBlockListOptions(), token))
            .ConfigureAwait(false);
    }

    private async Task<int> FillAsync(byte[] buffer, CancellationToken cancellation)
    {
        var filled = 0;
        while (HasMore && filled < BlockBytes)
        {
            cancellation.ThrowIfCancellationRequested();
            var part = _rest.IsEmpty ? await parts.NextAsync().ConfigureAwait(false) : _rest;
            var count = Math.Min(part.Length, BlockBytes - filled);
            part[..count].CopyTo(buffer.AsMemory(filled));
            _rest = part[count..];
            filled += count;
        }

        _crc = Crc32C.Append(_crc, buffer.AsSpan(0, filled));
        return HasMore || _crc == parts.Crc
            ? filled
            : throw new IOException($"Writing {url} failed: {ObjectParts.Changed}.");
    }
}
