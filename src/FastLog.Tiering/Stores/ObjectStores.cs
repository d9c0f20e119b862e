using FastLog.Configs;
using FastLog.Storage;

namespace FastLog.Tiering.Stores;

/// <summary>Opens the store that a configuration names.</summary>
public static class ObjectStores
{
    /// <summary>The store; null when tiered storage is off. Nothing is asked of it yet, so a store that is down does
    /// not stop a start.</summary>
    /// <param name="config">Names it.</param>
    /// <param name="files">Where a directory lies.</param>
    /// <param name="holdsHistory">Whether the cluster knows of objects in the store. An empty directory is then taken
    /// for a share that is not mounted.</param>
    /// <exception cref="ConfigException">The URL names no store.</exception>
    public static IObjectStore? Open(TieringConfig config, IFileSystem files, Func<bool>? holdsHistory = null) =>
        (config.Url is null ? null : StoreUrl.Parse(config.Url)) switch
        {
            StoreUrl.Folder folder => new DirectoryStore(folder.Root, files, holdsHistory),
            StoreUrl.Bucket bucket => new S3Store(bucket, config.S3),
            _ => null,
        };
}
