using FastLog.Configs;
using FastLog.Platform;
using FastLog.Raft;
using FastLog.Raft.Quorum;
using Microsoft.Extensions.Logging;

namespace FastLog.Metadata.Images;

/// <summary>
/// Writes the newest image as a snapshot every so often, on every node, so that its log can be cut. One snapshot is
/// written at a time, and nobody waits for it.
/// </summary>
internal sealed class SnapshotGenerator : IDisposable
{
    // .NET's timers go no further.
    private const long TimerMsMax = uint.MaxValue - 1;

    private readonly MetadataPublisher _metadata;
    private readonly IMetadataQuorum _quorum;
    private readonly MetadataLogConfig _config;
    private readonly ILogger _logger;
    private readonly ITimer? _timer;
    private readonly Lock _gate = new();
    private long _bytesWritten;
    private long _lastOffsetWritten = -1;
    private bool _isDisposed;

    /// <summary>Begins to watch the metadata.</summary>
    /// <param name="metadata">Has the newest image.</param>
    /// <param name="quorum">Stores the snapshots.</param>
    /// <param name="config">When to write one.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logger">Where failures are told.</param>
    public SnapshotGenerator(
        MetadataPublisher metadata,
        IMetadataQuorum quorum,
        MetadataLogConfig config,
        TimeProvider time,
        ILogger logger)
    {
        ArgumentNullException.ThrowIfNull(metadata);
        ArgumentNullException.ThrowIfNull(quorum);
        ArgumentNullException.ThrowIfNull(config);
        ArgumentNullException.ThrowIfNull(time);
        ArgumentNullException.ThrowIfNull(logger);
        _metadata = metadata;
        _quorum = quorum;
        _config = config;
        _logger = logger;
        metadata.Published += OnPublished;
        if (config.SnapshotIntervalMsMax > 0)
        {
            var interval = TimeSpan.FromMilliseconds(Math.Min(config.SnapshotIntervalMsMax, TimerMsMax));
            _timer = time.CreateTimer(_ => Start(), null, interval, interval);
        }
    }

    /// <summary>Completes when no snapshot is being written.</summary>
    public Task Written { get; private set; } = Task.CompletedTask;

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
        }

        _metadata.Published -= OnPublished;
        _timer?.Dispose();
    }

    private void OnPublished(MetadataDelta delta)
    {
        var bytes = _metadata.BytesSinceSnapshot;
        // The count begins anew when the quorum hands in a snapshot.
        _bytesWritten = Math.Min(_bytesWritten, bytes);
        if (bytes - _bytesWritten >= _config.RecordBytesBetweenSnapshotsMax)
        {
            Start();
        }
    }

    private void Start()
    {
        lock (_gate)
        {
            var image = _metadata.Current;
            if (_isDisposed || !Written.IsCompleted || image.LastOffset <= _lastOffsetWritten)
            {
                return;
            }

            _bytesWritten = _metadata.BytesSinceSnapshot;
            Written = NodeEnvironment.Current.Run(() => WriteAsync(image));
        }
    }

    private async Task WriteAsync(MetadataImage image)
    {
        try
        {
            var end = new OffsetAndEpoch(image.LastOffset + 1, image.LastEpoch);
            await _quorum.SnapshotAsync(end, MetadataCodec.Encode(ImageRecords.Of(image))).ConfigureAwait(false);
            lock (_gate)
            {
                _lastOffsetWritten = image.LastOffset;
            }
        }
        catch (IOException exception)
        {
            // The log stays whole, and the next attempt comes with more records or with time.
            _logger.LogWarning("No snapshot of the metadata could be written: {Reason}", exception.Message);
        }
    }
}
