using FastLog.Metadata.Images;
using FastLog.Tiering.Objects;

namespace FastLog.Replication.Tiering;

/// <summary>The scrubber's pass over what a led partition has in the store. One caller at a time.</summary>
/// <param name="led">The folder.</param>
/// <param name="comparison">Finds what is missing, and acts on what this finds damaged.</param>
/// <param name="readsObjects">Whether the segments are downloaded, and not only looked for.</param>
internal sealed class StoreScrub(LedFolder led, StoreComparison comparison, bool readsObjects)
{
    private readonly Queue<RemoteSegment> _segments = new(readsObjects ? led.Remote?.Segments ?? [] : []);
    private Queue<Chunk>? _chunks;
    private bool _hasAsked;

    public bool HasEnded => _hasAsked && !comparison.IsAsked;

    /// <summary>Whether it only waits for the comparison.</summary>
    public bool IsWaiting => _hasAsked && comparison.IsAsked;

    /// <returns>The bytes that it has read.</returns>
    /// <exception cref="IOException">The store fails, or the leader has changed.</exception>
    public async Task<int> StepAsync(CancellationToken cancellation)
    {
        if (led.End.IsCancellationRequested || (IsWaiting && comparison.Problem is not null))
        {
            throw new IOException(comparison.Problem ?? "the partition's leader changed during the check");
        }

        if (_segments.TryPeek(out var segment))
        {
            return await ReadAsync(segment, cancellation).ConfigureAwait(false);
        }

        if (!_hasAsked)
        {
            _hasAsked = true;
            comparison.Ask();
        }

        return 0;
    }

    private async Task<int> ReadAsync(RemoteSegment segment, CancellationToken cancellation)
    {
        var stored = new StoredSegment(ObjectName.Of(segment), led.Names.Of(segment, ""), []);
        var offset = segment.FirstOffset;
        try
        {
            _chunks ??= new(segment.IsGap
                ? []
                : (await stored.ReadIndexesAsync(led.Store, cancellation).ConfigureAwait(false)).Chunks);
            if (_chunks.TryDequeue(out var chunk))
            {
                offset = chunk.EndOffset - 1;
                await stored.ReadChunkAsync(led.Store, chunk, cancellation).ConfigureAwait(false);
                return chunk.SizeInBytes;
            }

            // Of a gap too: the comparison then reads what lies there again.
            led.Damaged.ForgetAll(name => name.EndOffset == segment.EndOffset);
        }
        catch (InvalidDataException damage)
        {
            led.Damaged.Confirm(stored.Name, offset, damage.Message);
        }

        _segments.Dequeue();
        _chunks = null;
        return 0;
    }
}
