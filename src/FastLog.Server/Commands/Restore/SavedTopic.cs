using System.Runtime.CompilerServices;
using FastLog.Client;
using FastLog.Metadata.Images;
using FastLog.Records;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Restore;
using FastLog.Tiering.Snapshots;
using FastLog.Tiering.Stores;

namespace FastLog.Server.Commands.Restore;

/// <summary>Reads the snapshots of a lost cluster's topic.</summary>
internal sealed class SavedTopic(IObjectStore store, FoundCluster cluster, TopicManifest topic, bool skipsDamage)
{
    private const int AttemptsMax = 5;
    private const int UnpackedBytesMax = 256 << 20;

    private readonly RemoteFolder _folder = SnapshotTopics.FolderOf(
        new RemoteFolder(cluster.Id, InternalTopics.ClusterMetadata), topic.Name, topic.Id.GetValueOrDefault());

    /// <summary>The topic as it was.</summary>
    public TopicManifest Topic => topic;

    /// <summary>The damage that was skipped.</summary>
    public List<string> Skipped { get; } = [];

    /// <summary>One of a cluster's own topics; null if its manifest names none.</summary>
    public static SavedTopic? OfState(IObjectStore store, FoundCluster cluster, string name, bool skipsDamage) =>
        cluster.Manifest?.StateTopics?.FirstOrDefault(one => one.Name == name) is { } found
            ? new SavedTopic(store, cluster, found, skipsDamage)
            : null;

    /// <summary>A partition's records that have a key, in order.</summary>
    /// <exception cref="InvalidDataException">A part is missing or damaged.</exception>
    public async IAsyncEnumerable<ConsumedRecord> ReadAsync(
        int partition, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var prefix = new ObjectNames(_folder, partition).Prefix;
        var (chain, newest) = await OpenAsync(prefix, cancellationToken).ConfigureAwait(false);
        if (chain.Missing is { } missing)
        {
            Skipped.Add(skipsDamage
                ? $"{prefix}: {missing}"
                : throw new InvalidDataException($"{prefix}: {missing}: put it back, or add --skip-damage"));
        }

        foreach (var part in chain.Parts)
        {
            var name = prefix + part.Name;
            var bytes =
                part == chain.Parts[^1] ? newest : await GetAsync(name, cancellationToken).ConfigureAwait(false);
            if (bytes is null || Crc32C.Compute(bytes) != part.Crc)
            {
                throw new InvalidDataException(
                    $"{name} is damaged or unreadable: put it back, or move it away and add --skip-damage");
            }

            foreach (var record in Unpack(bytes, partition, chain.Parts[^1].StartOffset))
            {
                yield return record;
            }
        }
    }

    // A cluster that still runs replaces its last parts, so a part is taken at once, and looked for again.
    private async Task<(SnapshotChain, byte[]?)> OpenAsync(string prefix, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            var chain = SnapshotChain.Choose(await store.ListAllAsync(prefix, cancellationToken).ConfigureAwait(false));
            var newest = chain.Parts is [.., var part]
                ? await GetAsync(prefix + part.Name, cancellationToken).ConfigureAwait(false)
                : null;
            if ((newest is not null && chain.Missing is null) || attempt == AttemptsMax)
            {
                return (chain, newest);
            }
        }
    }

    private async Task<byte[]?> GetAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            return await store.GetAsync(name, cancellationToken).ConfigureAwait(false);
        }
        catch (IOException e) when (e is FileNotFoundException or UnreadableObjectException)
        {
            return null;
        }
    }

    private List<ConsumedRecord> Unpack(ReadOnlySpan<byte> batches, int partition, long startOffset)
    {
        List<ConsumedRecord> records = [];
        using var scratch = new PooledBufferWriter();
        while (!batches.IsEmpty)
        {
            var batch = new RecordBatchView(batches);
            foreach (var record in batch.Records(scratch, UnpackedBytesMax))
            {
                if (record.Offset >= startOffset && !record.KeyIsNull)
                {
                    records.Add(ConsumedRecord.From(topic.Name, partition, batch.Header.TimestampType, record));
                }
            }

            batches = batches[batch.Bytes.Length..];
        }

        return records;
    }
}
