using System.Globalization;
using FastLog.Network;
using FastLog.Security;

namespace FastLog.Configs;

/// <summary>How a node shares out a limited memory. Every default that follows the machine is decided here. Only
/// the tail cache and the fetchers grow beyond their usual defaults, and a key that is set counts as it is.</summary>
/// <param name="memoryBytes">The limit, or the machine's memory for <see cref="MachineKeysFor"/>.</param>
/// <param name="cpusCount">How many threads work at a time.</param>
public sealed class MemoryDefaults(long memoryBytes, int cpusCount)
{
    /// <summary>What <c>queued.max.request.bytes=-1</c> stands for without a limit.</summary>
    public const long QueuedBytesMax = 1024 * MiB;

    internal const string QueuedKey = "queued.max.request.bytes";

    /// <summary>The client id of a restore. It brings limits on batches back as they were, also those that
    /// <see cref="WhyBatchesDoNotFit"/> would refuse: the records matter more.</summary>
    public const string RestoreClientId = "fastlog-restore";

    private const string RequestKey = "socket.request.max.bytes";
    private const string ConnectionsKey = "max.connections";
    private const string TailCacheKey = "log.append.buffer.bytes";
    private const string LookbackKey = "log.append.history.bytes";
    private const string FetchersKey = "num.replica.fetchers";
    private const long KiB = 1024;
    private const long MiB = 1024 * KiB;
    private const long RequestDivisor = 32;
    private const long RequestHeadBytes = 64 * KiB;
    private const long RequestBytesPerEntry = 512;

    // About so many of the largest requests can exceed the bounds at a time: some that arrive, and one that was taken.
    private const int RequestsBeyondCount = 3;

    // The runtime's code, the threads' stacks, codecs, the kernel's socket buffers, and pages on their way to the disk.
    private const long BesideHeapBytes = 112 * MiB;

    // Below this, the smallest buffers of sockets matter too, and count as part of their connections.
    private const long RoomyBytes = 1024 * MiB;

    // What a connection counts in a node below that size.
    private const long CrampedConnectionBytes = 64 * KiB;

    // Most of this is OpenSSL's, and has to fit beside the heap.
    private const long TlsConnectionBytes = 128 * KiB;

    // From here on, the limit of open files is what bounds connections.
    private const long ConnectionsCountMax = 65_536;

    // The tail caches of all directories share this part of the memory. More cores write more, and their readers lag
    // by more bytes, so up to that bound the cache grows with them.
    private const long TailCacheDivisor = 32;
    private const long TailCacheBytesPerCpu = 128 * MiB;
    private const long TailCacheBytesMax = 1024 * MiB;
    private const long FreeBesideTailCachesBytesMax = 1024 * MiB;

    // A fetcher can keep one core busy. More of them mean more connections, and more answers in memory.
    private const int CpusPerFetcher = 4;
    private const long BytesPerFetcher = 1024 * MiB;
    private const int FetchersCountMax = 8;

    // A key, and by what the memory is divided for it.
    private static readonly (string Key, long Divisor)[] OfNode =
    [
        ("log.cleaner.dedupe.buffer.size", 16),
        (TieringConfig.CacheKey, 16),
        (IcebergConfig.BufferKey, 16),
        ("fetch.max.bytes", 32),
        ("replica.fetch.response.max.bytes", 64),
        ("mirror.fetch.max.bytes", 256),
    ];

    // The same, where each log directory takes as much.
    private static readonly (string Key, long Divisor)[] OfDirectories =
    [
        ("log.index.cache.bytes", 64),

        // A start after a crash lists the journal's entries, and reads them twice from the page cache.
        ("log.flush.journal.bytes", 8),
    ];

    /// <summary>The most that the garbage collector's heap may take.</summary>
    public long HeapBytes => Math.Clamp(memoryBytes - BesideHeapBytes, memoryBytes / 2, memoryBytes / 4 * 3);

    /// <summary>The most that a thread unpacks of a batch beside other threads. Four times as much is kept for each
    /// CPU.</summary>
    public long CommonUnpackedBytes => Math.Max(64 * KiB, Traffic.ScratchBytes / 4 / cpusCount);

    // Traffic lives in the heap, which is three quarters of the memory. Where it is less, so are the shares.
    private long TrafficMemoryBytes => Math.Min(memoryBytes, HeapBytes * 4 / 3);

    private TrafficShares Traffic => TrafficShares.OfMemory(TrafficMemoryBytes);

    /// <summary>How many topics, partitions and other entries one request may have.</summary>
    public long RequestEntriesFor(BrokerConfig config) => RequestBytesFor(config) / RequestBytesPerEntry;

    /// <summary>The most that one batch may unpack to. Such large batches are unpacked one at a time.</summary>
    public long UnpackedBytesFor(BrokerConfig config) =>
        Math.Max(memoryBytes / RequestDivisor, Math.Max(RequestBytesFor(config), BatchBytesOf(config)));

    /// <summary>The keys that get another default, with that default.</summary>
    public IReadOnlyDictionary<string, string> KeysFor(BrokerConfig config)
    {
        ArgumentNullException.ThrowIfNull(config);
        var chosen = MachineKeysFor(config);
        Share(OfNode, memoryBytes);
        Share(OfDirectories, memoryBytes / config.LogDirs.Count);

        // Whoever allows large batches wants requests that can hold one.
        var batchBytes = Math.Max(TrafficMemoryBytes / RequestDivisor, BatchBytesOf(config));
        Lower(chosen, RequestKey, batchBytes + RequestHeadBytes);
        return chosen;

        void Share((string Key, long Divisor)[] rows, long bytes)
        {
            foreach (var (key, divisor) in rows)
            {
                Lower(chosen, key, Math.Max(bytes / divisor, 1));
            }
        }
    }

    /// <summary>Null unless a limit on the size of batches would not take effect, because this node takes no
    /// requests of that size. The largest integer promises nothing: it stands for no limit.</summary>
    /// <param name="config">The node's configuration.</param>
    /// <param name="key">A key of a topic or a broker; only the two that limit batches are judged.</param>
    /// <param name="value">Its new value.</param>
    public static string? WhyBatchesDoNotFit(BrokerConfig config, string key, string? value)
    {
        if (key is not ("max.message.bytes" or "message.max.bytes") || !config.IsBroker
            || !int.TryParse(value, CultureInfo.InvariantCulture, out var bytes) || bytes == int.MaxValue)
        {
            return null;
        }

        // Many give both keys the same value, such as 100 MiB, and lose only the few bytes of the request's head.
        if (bytes <= config.SocketRequestBytesMax - (IsChosen(config, RequestKey) ? RequestHeadBytes : 0))
        {
            return null;
        }

        // No amount of memory raises a value that is set, or the default above the usual one.
        if (config.Values.IsSet(RequestKey) || bytes > NumberOf(BrokerConfigDefinitions.Catalog[RequestKey].Default))
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"{key}={bytes} needs {RequestKey}={bytes + RequestHeadBytes} or more, but broker {config.NodeId} has "
                + $"{config.SocketRequestBytesMax}. Restart the brokers with that value, and with about "
                + $"{MebibytesFor(bytes)} MiB of memory.");
        }

        return string.Create(
            CultureInfo.InvariantCulture,
            $"{key}={bytes} needs a memory limit of {MebibytesFor(bytes)} MiB. The "
            + $"memory of broker {config.NodeId} allows batches of {config.SocketRequestBytesMax - RequestHeadBytes} "
            + $"bytes. Give the brokers more memory; a DOTNET_GCHeapHardLimit must be half of it. A higher "
            + $"{RequestKey} allows such batches too, but several of them at a time can fill the heap.");
    }

    /// <summary>Whether a client only repeats the limits on batches of another cluster: a restore, or MirrorMaker 2,
    /// which would silently leave out a topic that is refused.</summary>
    public static bool CopiesLimits(string? clientId) => clientId == RestoreClientId
        || clientId?.EndsWith("|replication-target-admin", StringComparison.Ordinal) == true;

    /// <summary>The shares whose total holds. A high <c>queued.max.request.bytes</c> raises that total. A low one does
    /// not lower it, because it does not lower the number of connections either.</summary>
    public static TrafficShares WholeSharesOf(BrokerConfig config)
    {
        var usualBytes = config.Values.OwnDefaults.TryGetValue(QueuedKey, out var own) ? NumberOf(own) : QueuedBytesMax;
        return new(Math.Clamp(config.QueuedRequestBytesMax, usualBytes, long.MaxValue / 4));
    }

    /// <summary>Whether it is the memory that limits connections, and not a key that somebody has set.</summary>
    public static bool LimitsConnections(BrokerConfig config) => IsChosen(config, ConnectionsKey);

    /// <summary>Whether the memory is so small that the kernel's buffers of many sockets could fill it.</summary>
    public static bool LimitsSockets(BrokerConfig config) => config.Values.OwnDefaults.ContainsKey(ConnectionsKey);

    /// <summary>The keys that get another default on this machine even without a limit, with that default.</summary>
    public Dictionary<string, string> MachineKeysFor(BrokerConfig config)
    {
        var usualBytes = NumberOf(BrokerConfigDefinitions.Catalog[TailCacheKey].Default);
        var directoriesCount = config.LogDirs.Count;
        var wantedBytes =
            Math.Clamp(TailCacheBytesPerCpu * cpusCount / directoriesCount, usualBytes, TailCacheBytesMax);
        var fetchersCount = Math.Min(cpusCount / CpusPerFetcher, memoryBytes / BytesPerFetcher);
        var hasLookback = memoryBytes >= RoomyBytes && !config.Values.IsSet(TailCacheKey);
        (string Key, long Value)[] rows =
        [
            (TailCacheKey, Math.Clamp(memoryBytes / TailCacheDivisor / directoriesCount, 1, wantedBytes)),

            // The kernel reclaims lookback when others need the memory, so it competes only with the page cache.
            (LookbackKey, hasLookback ? memoryBytes / 2 / directoriesCount : 0),
            (FetchersKey, Math.Clamp(fetchersCount, 1, FetchersCountMax)),
        ];
        var chosen = rows.Where(row => row.Value != NumberOf(BrokerConfigDefinitions.Catalog[row.Key].Default))
            .ToDictionary(row => row.Key, row => row.Value.ToString(CultureInfo.InvariantCulture));
        Lower(chosen, QueuedKey, Traffic.QueuedBytes);
        var connectionBytes = config.Listeners.Any(one => one.SecurityProtocol.UsesTls()) ? TlsConnectionBytes
            : memoryBytes < RoomyBytes ? CrampedConnectionBytes
            : TrafficShares.ConnectionBytes;
        var connectionsCount = Traffic.ConnectionsBytes / connectionBytes;
        if (connectionsCount < ConnectionsCountMax)
        {
            Lower(chosen, ConnectionsKey, connectionsCount);
        }

        return chosen;
    }

    /// <summary>How full the heap may be for a tail cache to grow, even if its size is set. Requests cannot do without
    /// memory, and the caches can, so they leave them half of a small heap.</summary>
    public static long UsedHeapBytesMaxForTailCaches(long heapBytes) =>
        heapBytes - Math.Min(heapBytes / 2, FreeBesideTailCachesBytesMax);

    /// <summary>Names the bounds of memory if some are set and together they exceed the heap; otherwise null.</summary>
    public static string? WhyBoundsExceed(long heapBytes, BrokerConfig config)
    {
        (string Key, long Bytes, int Count)[] bounds =
        [
            (TailCacheKey, config.AppendBufferBytes, config.LogDirs.Count),
            ("log.index.cache.bytes", config.IndexCacheBytes, config.LogDirs.Count),
            (QueuedKey, config.QueuedRequestBytesMax, 1),

            // The default is made to fit beside the queued bytes.
            (RequestKey, config.Values.IsSet(RequestKey) ? config.SocketRequestBytesMax : 0, RequestsBeyondCount),
            ("log.cleaner.dedupe.buffer.size", config.Cleaner.DedupeBufferBytes, 1),
            (TieringConfig.CacheKey, config.Tiering.Url is null ? 0 : config.Tiering.CacheBytes, 1),
        ];
        var totalBytes = bounds.Sum(bound => (double)bound.Bytes * bound.Count);
        if (totalBytes <= heapBytes || !bounds.Any(bound => config.Values.IsSet(bound.Key)))
        {
            return null;
        }

        var named = bounds.Where(bound => bound.Bytes > 0).Select(bound => string.Create(
            CultureInfo.InvariantCulture,
            $"{bound.Key}={bound.Bytes}{TimesOf(bound.Key, bound.Count)}"));
        return string.Create(
            CultureInfo.InvariantCulture,
            $"These memory limits add up to {totalBytes / MiB:F0} MiB, but the heap may take only {heapBytes / MiB} "
            + $"MiB: {string.Join(", ", named)}. Lower them, or give the node more memory");

        static string TimesOf(string key, int count) =>
            count > 1 ? $" for each of {count} {(key == RequestKey ? "requests" : "log directories")}" : "";
    }

    private static void Lower(Dictionary<string, string> chosen, string key, long value)
    {
        var usual = key == QueuedKey ? QueuedBytesMax : NumberOf(BrokerConfigDefinitions.Catalog[key].Default);
        if (usual < 0 || value < usual)
        {
            chosen[key] = value.ToString(CultureInfo.InvariantCulture);
        }
    }

    /// <summary>The least memory limit with which a request holds a batch of that size.</summary>
    private static long MebibytesFor(int batchBytes)
    {
        var mebibytes = batchBytes * RequestDivisor / MiB;
        while (new MemoryDefaults(mebibytes * MiB, cpusCount: 1).TrafficMemoryBytes / RequestDivisor < batchBytes)
        {
            mebibytes++;
        }

        return mebibytes;
    }

    private static bool IsChosen(BrokerConfig config, string key) =>
        config.Values.OwnDefaults.ContainsKey(key) && !config.Values.IsSet(key);

    private static long BatchBytesOf(BrokerConfig config) => NumberOf(config.Values.Get("message.max.bytes").Value);

    private static long NumberOf(string? text) => long.Parse(text!, CultureInfo.InvariantCulture);

    // Whoever allows larger requests also allows what they unpack and decode to.
    private long RequestBytesFor(BrokerConfig config) => Math.Max(
        TrafficMemoryBytes / RequestDivisor, config.Values.IsSet(RequestKey) ? config.SocketRequestBytesMax : 0);
}
