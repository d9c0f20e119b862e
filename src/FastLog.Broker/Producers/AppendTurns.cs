using System.Collections.Concurrent;
using FastLog.Configs;
using FastLog.Platform;
using FastLog.Storage;

namespace FastLog.Broker.Producers;

/// <summary>
/// Bounds the threads that append to one log directory at a time, on a node with several. A disk that hangs keeps
/// those few threads. Further batches for it are refused, so that the other threads serve the other disks. Thread-safe.
/// </summary>
internal sealed class AppendTurns
{
    /// <summary>What a producer is told of a batch that gets no turn.</summary>
    public const string Message = "The disk of the partition does not respond.";

    // A slow disk only delays producers. The node steps back after a shorter sync than this.
    private const int HangingMs = 2_000;

    private readonly ConcurrentDictionary<LogDirectory, Disk> _disks = [];

    /// <summary>How many threads one disk can keep. More could not run at a time anyway.</summary>
    public static int ThreadsMax { get; } = Math.Max(2, Environment.ProcessorCount);

    private static TimeProvider Time => NodeEnvironment.Current.Time;

    /// <summary>Whether a node has more to do than wait when one of its directories hangs.</summary>
    public static bool AreNeeded(BrokerConfig config) =>
        config.IsBroker
        && config.LogDirs.Append(config.MetadataLog.Directory)
            .Select(path => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)))
            .Distinct()
            .Count() > 1;

    /// <summary>Takes a turn, which <see cref="Leave"/> ends. False when none has begun for two seconds.</summary>
    public bool TryEnter(LogDirectory directory)
    {
        var disk = _disks.GetOrAdd(directory, static _ => new Disk());
        if (disk.Turns.CurrentCount > 0)
        {
            // Before the turn is taken, or another thread could find all turns taken and the time of a quiet hour ago.
            disk.EnteredAt = Time.GetTimestamp();
        }

        for (var waitMs = 0; !disk.Turns.Wait(waitMs);)
        {
            waitMs = HangingMs - (int)Math.Min(HangingMs, Time.GetElapsedTime(disk.EnteredAt).TotalMilliseconds);
            if (waitMs == 0)
            {
                return false;
            }
        }

        disk.EnteredAt = Time.GetTimestamp();
        return true;
    }

    public void Leave(LogDirectory directory) => _disks[directory].Turns.Release();

    private sealed class Disk
    {
        public SemaphoreSlim Turns { get; } = new(ThreadsMax);

        public long EnteredAt
        {
            get => Volatile.Read(ref field);
            set => Volatile.Write(ref field, value);
        } = Time.GetTimestamp();
    }
}
