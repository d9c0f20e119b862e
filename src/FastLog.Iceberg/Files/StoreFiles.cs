using System.Runtime.CompilerServices;
using FastLog.Configs;
using FastLog.Storage;
using FastLog.Tiering.Stores;

namespace FastLog.Iceberg.Files;

/// <summary>Table files in object stores, with the checksums, timeouts and retries of tiered storage. A catalog may
/// give each table a bucket of its own, so a store is opened when a location first names it.</summary>
internal sealed class StoreFiles(IcebergConfig config, TimeProvider time, Func<string, DiskSpace>? measure = null)
    : ITableFiles, IDisposable
{
    private const int StallMsMax = 60_000;

    private readonly Lock _lock = new();
    private readonly PosixFileSystem _disk = new();
    private readonly Dictionary<string, WatchedStore> _stores = [];
    private readonly WarehouseSpace? _space =
        config.WarehouseUrl is { } warehouse && StoreUrl.Parse(warehouse) is StoreUrl.Folder directory
            ? new WarehouseSpace(directory.Root, measure ?? new PosixFileSystem().SpaceOf, time)
            : null;

    private volatile bool _hasDirectory;

    public async Task WriteAsync(string location, ReadOnlyMemory<byte> bytes, CancellationToken cancellation)
    {
        var (store, name) = Find(location);
        await CreateDirectoryAsync(cancellation).ConfigureAwait(false);
        try
        {
            var isData = name.EndsWith(".parquet", StringComparison.Ordinal);
            var space = FileLocation.IsLocal(location) ? _space : null;
            await (space?.SpendAsync(bytes.Length, isData, PutAsync, cancellation) ?? PutAsync()).ConfigureAwait(false);
        }
        catch (IOException e) when (e.Message.Contains(TieringConfig.UrlKey, StringComparison.Ordinal))
        {
            // The stores' advice about a missing bucket names the key of tiered storage.
            throw new IOException(
                e.Message.Replace(TieringConfig.UrlKey, IcebergConfig.WarehouseKey, StringComparison.Ordinal));
        }

        Task PutAsync() => store.PutAsync(name, bytes, cancellation);
    }

    public Task<byte[]> ReadAsync(string location, CancellationToken cancellation)
    {
        var (store, name) = Find(location);
        return store.GetAsync(name, cancellation);
    }

    public Task ReadAsync(string location, long position, Memory<byte> destination, CancellationToken cancellation)
    {
        var (store, name) = Find(location);
        return store.ReadAsync(name, position, destination, cancellation);
    }

    public async IAsyncEnumerable<string> ListAsync(
        string folder, [EnumeratorCancellation] CancellationToken cancellation)
    {
        folder = folder.TrimEnd('/');
        var (store, path) = Find(folder);
        await foreach (var page in store.ListPagesAsync(path + '/', cancellation).ConfigureAwait(false))
        {
            foreach (var name in page)
            {
                yield return $"{folder}{name.AsSpan(path.Length)}";
            }
        }
    }

    public async Task DeleteAsync(IEnumerable<string> locations, CancellationToken cancellation)
    {
        foreach (var names in locations.Select(Find).GroupBy(file => file.Store, file => file.Name))
        {
            await names.Key.DeleteAllAsync(names, cancellation).ConfigureAwait(false);
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            foreach (var store in _stores.Values)
            {
                store.Dispose();
            }
        }
    }

    private (WatchedStore Store, string Name) Find(string location)
    {
        var (url, name) = FileLocation.Resolve(location, config.WarehouseUrl);
        lock (_lock)
        {
            if (!_stores.TryGetValue(url, out var store))
            {
                _stores[url] = store = new WatchedStore(Open(url), StallMsMax, time);
            }

            return (store, name);
        }
    }

    private IObjectStore Open(string url)
    {
        try
        {
            return ObjectStores.Open(StoreUrl.Parse(url), config.S3, config.Azure, _disk, holdsHistory: null);
        }
        catch (ConfigException e)
        {
            throw new IOException($"The store of a table cannot be opened: {e.Message}", e);
        }
    }

    // Only the first write creates the directory. If it is missing later, a share has gone, and the store says so.
    private async Task CreateDirectoryAsync(CancellationToken cancellation)
    {
        if (!_hasDirectory && config.WarehouseUrl is { } url && StoreUrl.Parse(url) is StoreUrl.Folder folder)
        {
            const TaskCreationOptions ownThread =
                TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously;
            await Task.Factory.StartNew(() => Create(folder.Root), cancellation, ownThread, TaskScheduler.Default)
                .WaitAsync(cancellation).ConfigureAwait(false);
            _hasDirectory = true;
        }

        void Create(string directory)
        {
            if (!_disk.DirectoryExists(directory) && Path.GetDirectoryName(directory) is { } parent)
            {
                Create(parent);
                _disk.CreateDirectory(directory);
                _disk.SyncDirectory(parent);
            }
        }
    }
}
