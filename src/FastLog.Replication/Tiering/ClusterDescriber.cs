using FastLog.Metadata.Images;
using FastLog.Replication.Partitions;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Stores;

namespace FastLog.Replication.Tiering;

/// <summary>Keeps the <see cref="ClusterManifest"/> in the store up to date while this broker is in charge.</summary>
internal sealed class ClusterDescriber
{
    // Another broker may have written meanwhile, and the time tells an operator until when the cluster ran.
    private const long RefreshMs = 60 * 60 * 1000;

    // Every upload makes a new image, and comparing one costs time for each topic.
    private const long PauseMsPerTopic = 10;

    private readonly TieredStorage _tiering;
    private readonly ReplicaRegistry _replicas;
    private readonly CancellationToken _end;
    private readonly Chore _chore;
    private volatile Described? _described;

    public ClusterDescriber(TieredStorage tiering, ReplicaRegistry replicas, CancellationToken end)
    {
        (_tiering, _replicas, _end) = (tiering, replicas, end);
        _chore = new Chore("Writing the cluster's manifest", DescribeAsync, end);
    }

    public string? Problem => _chore.Problem;

    private long NowMs => _tiering.Context.NowMs;

    /// <summary>Begins what is due.</summary>
    public void Look(MetadataImage image, bool isInCharge)
    {
        if (!isInCharge)
        {
            _described = null;
        }

        _tiering.Sweepers.Offer(_chore, isInCharge && IsDue(image));
    }

    private bool IsDue(MetadataImage image) => _described is not { } last
        || NowMs - last.WrittenMs >= RefreshMs
        || (image.LastOffset != last.Offset && NowMs - last.ComparedMs >= PauseMsOf(image));

    private long PauseMsOf(MetadataImage image) =>
        Math.Min(_tiering.Config.TaskIntervalMs, image.TopicsCount * PauseMsPerTopic);

    private async Task<bool> DescribeAsync()
    {
        var (image, last) = (_tiering.Image, _described);
        var manifest = ClusterManifest.Of(image, topic => _replicas.SettingsOf(image, topic));
        var now = new Described(manifest.Encode(), image.LastOffset, NowMs, NowMs);
        if (last is not null && NowMs - last.WrittenMs < RefreshMs && last.Content.AsSpan().SequenceEqual(now.Content))
        {
            _described = now with { WrittenMs = last.WrittenMs };
            return false;
        }

        // A write that fails may arrive all the same.
        _described = null;
        manifest = manifest with { TimeMs = _tiering.Context.Time.GetUtcNow().ToUnixTimeMilliseconds() };
        await _tiering.Store.PutAsync(manifest.NameIn(image.ClusterFolder!, now.Offset), manifest.Encode(), _end)
            .ConfigureAwait(false);
        await DeleteOlderAsync(image.ClusterFolder!).ConfigureAwait(false);
        _described = now;
        return false;
    }

    private async Task DeleteOlderAsync(RemoteFolder folder)
    {
        await foreach (var page in _tiering.Store.ListPagesAsync(folder.Prefix, _end).ConfigureAwait(false))
        {
            // The newest is another broker's when this one's metadata lags.
            var newest = page.LastOrDefault(name => name.EndsWith(ClusterManifest.Suffix, StringComparison.Ordinal));
            await _tiering.Store.DeleteAsync([.. page.Where(name => string.CompareOrdinal(name, newest) < 0)], _end)
                .ConfigureAwait(false);
        }
    }

    private sealed record Described(byte[] Content, long Offset, long ComparedMs, long WrittenMs);
}
