using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using FastLog.Configs;
using FastLog.Storage;

namespace FastLog.Tiering.Stores;

/// <summary>Opens the store that a configuration names.</summary>
public static class ObjectStores
{
    // These are found by name, so that a program gets a cloud's SDK only if it references that package. The compiler
    // of the native executable follows the names only while they are constants.
    private const string S3Store = "FastLog.Tiering.S3.S3Store, FastLog.Tiering.S3";
    private const string AzureStore = "FastLog.Tiering.Azure.AzureStore, FastLog.Tiering.Azure";

    /// <summary>The store; null when tiered storage is off. Nothing is asked of it yet, so a store that is down does
    /// not stop a start.</summary>
    /// <param name="config">Names it.</param>
    /// <param name="files">Where a directory lies.</param>
    /// <param name="holdsHistory">Whether the cluster knows of objects in the store. An empty directory is then taken
    /// for a share that is not mounted.</param>
    /// <exception cref="ConfigException">The URL names no store, or one whose package is missing.</exception>
    public static IObjectStore? Open(TieringConfig config, IFileSystem files, Func<bool>? holdsHistory = null) =>
        config.Url is null ? null : Open(StoreUrl.Parse(config.Url), config.S3, config.Azure, files, holdsHistory);

    /// <summary>Opens any store with the logins of tiered storage.</summary>
    public static IObjectStore Open(
        StoreUrl url, S3Config s3, AzureConfig azure, IFileSystem files, Func<bool>? holdsHistory) => url switch
        {
            StoreUrl.Folder folder => new DirectoryStore(folder.Root, files, holdsHistory),
            StoreUrl.Bucket bucket => OpenFromPackage("S3", Type.GetType(S3Store), bucket, s3),
            StoreUrl.Container container => OpenFromPackage("Azure", Type.GetType(AzureStore), container, azure),
        };

    private static IObjectStore OpenFromPackage(
        string cloud,
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] Type? store,
        StoreUrl url,
        object config) =>
        store is not null
            ? (IObjectStore)store.GetConstructors().Single()
                .Invoke(BindingFlags.DoNotWrapExceptions, null, [url, config], null)
            : throw new ConfigException(
                $"a store in {cloud} needs the package FastLog.Tiering.{cloud} (add it to the project)");
}
