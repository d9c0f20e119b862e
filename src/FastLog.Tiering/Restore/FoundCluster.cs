using FastLog.Metadata.Images;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Stores;

namespace FastLog.Tiering.Restore;

/// <summary>A cluster that has described itself in the store.</summary>
/// <param name="Id">The id of its folder. Unlike a cluster id, no other cluster has it.</param>
/// <param name="Manifest">Its newest manifest; null when that cannot be read.</param>
/// <param name="Problem">Why it cannot be read.</param>
public sealed record FoundCluster(Guid Id, ClusterManifest? Manifest, string? Problem)
{
    private const int AttemptsMax = 7;

    /// <summary>The name of its newest manifest, when that cannot be read.</summary>
    public string? UnreadableName { get; init; }

    /// <summary>Reads the newest manifest in a cluster's folder.</summary>
    public static async Task<FoundCluster> ReadAsync(
        IObjectStore store, RemoteFolder folder, CancellationToken cancellation)
    {
        for (var attempt = 1; ; attempt++)
        {
            var names = await store.ListAllAsync(ClusterManifest.PrefixIn(folder), cancellation).ConfigureAwait(false);
            var newest = names.FindLast(name => name.EndsWith(ClusterManifest.Suffix, StringComparison.Ordinal));
            if (newest is null)
            {
                return new FoundCluster(folder.Id, null, $"{folder.Prefix} holds no manifest");
            }

            try
            {
                var bytes = await store.GetAsync(newest, cancellation).ConfigureAwait(false);
                return new FoundCluster(folder.Id, ClusterManifest.Decode(bytes), null);
            }
            catch (Exception damage) when (damage is InvalidDataException or UnreadableObjectException)
            {
                return new(folder.Id, null, $"{newest} cannot be read: {damage.Message}") { UnreadableName = newest };
            }
            catch (FileNotFoundException) when (attempt < AttemptsMax)
            {
                // A cluster that runs has replaced it.
            }
        }
    }
}
