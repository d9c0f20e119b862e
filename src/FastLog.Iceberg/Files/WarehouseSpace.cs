using FastLog.Storage;

namespace FastLog.Iceberg.Files;

/// <summary>Keeps tables from filling the disk of a warehouse directory, which a broker's logs may share.</summary>
/// <param name="root">The directory.</param>
/// <param name="measure">Asks its file system, and may hang with it.</param>
/// <param name="time">The clock.</param>
internal sealed class WarehouseSpace(string root, Func<string, DiskSpace> measure, TimeProvider time)
{
    private const long GiB = 1L << 30;

    private static readonly TimeSpan AnswerTimeMax = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private Task<(DiskSpace Space, long EndedBytes)>? _measuring;

    // Running totals of writes. What had not ended before a measurement may be missing from it.
    private long _begunBytes, _endedBytes;

    /// <summary>Runs a write if it leaves the reserve free, together with all that are under way.</summary>
    /// <exception cref="IOException">It would not.</exception>
    public async Task SpendAsync(long bytes, bool isData, Func<Task> writeAsync, CancellationToken cancellation)
    {
        var begunBytes = Interlocked.Add(ref _begunBytes, bytes);
        try
        {
            var (space, endedBytes) =
                await MeasureAsync().WaitAsync(AnswerTimeMax, time, cancellation).ConfigureAwait(false);
            var reserve = Math.Min(space.TotalBytes / 4, Math.Clamp(space.TotalBytes / 10, GiB, 5 * GiB));
            var left = space.UsableBytes - Math.Max(bytes, begunBytes - endedBytes);

            // Metadata may go further, since upkeep must commit before it can free anything. Some shares have no size.
            if (space.TotalBytes > 0 && left < (isData ? reserve : reserve / 8 * 7))
            {
                throw new IOException(
                    $"tables leave the last {reserve >> 20} MiB of the disk of {root} free: make room there, or "
                    + "remove a table with 'fastlog table drop'");
            }

            await writeAsync().ConfigureAwait(false);
        }
        catch (TimeoutException e)
        {
            throw new IOException($"the disk of {root} does not answer", e);
        }
        finally
        {
            Interlocked.Add(ref _endedBytes, bytes);
        }
    }

    /// <summary>One call at a time, so that a share that hangs holds only one thread.</summary>
    private Task<(DiskSpace Space, long EndedBytes)> MeasureAsync()
    {
        lock (_lock)
        {
            var endedBytes = Interlocked.Read(ref _endedBytes);
            return _measuring = _measuring is { IsCompleted: false } running ? running : Task.Factory.StartNew(
                () => (measure(root), endedBytes),
                CancellationToken.None,
                TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
                TaskScheduler.Default);
        }
    }
}
