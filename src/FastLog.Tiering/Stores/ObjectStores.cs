using FastLog.Configs;
using FastLog.Storage;

namespace FastLog.Tiering.Stores;

/// <summary>Opens the store that a configuration names.</summary>
public static class ObjectStores
{
    /// <summary>The store; null when tiered storage is off. Nothing is asked of it yet.</summary>
    public static IObjectStore? Open(TieringConfig config, IFileSystem files) =>
        config.Url is null ? null : new DirectoryStore(new Uri(config.Url).LocalPath, files);
}
