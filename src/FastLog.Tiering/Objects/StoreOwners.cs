using FastLog.Configs;
using FastLog.Tiering.Stores;

namespace FastLog.Tiering.Objects;

/// <summary>
/// The empty objects that say which clusters were replaced. Each is named after a <see cref="StoreClaim"/>, so the
/// store needs no conditional writes. Clusters that share nothing but the store do not replace each other.
/// </summary>
public static class StoreOwners
{
    /// <summary>What their names begin with.</summary>
    public const string Prefix = "__owners/";

    /// <summary>A claim to a cluster's objects that wins over all in the store. Nothing is written yet.</summary>
    public static async Task<StoreClaim> NextClaimAsync(
        IObjectStore store, Guid sourceId, Guid id, CancellationToken cancellation)
    {
        var claims = ClaimsIn(await store.ListAllAsync(Prefix, cancellation).ConfigureAwait(false));
        return new StoreClaim(claims.Select(claim => claim.Epoch).Append(0).Max() + 1, id, sourceId);
    }

    /// <summary>Takes the store away from the claim's source, and from the other clusters that use its folders.
    /// </summary>
    public static async Task TakeAsync(
        IObjectStore store, StoreClaim claim, IEnumerable<Guid> relatedIds, CancellationToken cancellation)
    {
        foreach (var id in relatedIds.Prepend(claim.ReplacedId).Distinct())
        {
            await store.PutAsync(NameOf(claim with { ReplacedId = id }), default, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>The object that says that a cluster was replaced; null while it is the owner.</summary>
    /// <param name="store">The store.</param>
    /// <param name="folderId">The id of the cluster's folder.</param>
    /// <param name="held">The cluster's own claim. A later restore from the same source replaces it too.</param>
    /// <param name="cancellation">Gives up.</param>
    public static async Task<string?> FindReplacementAsync(
        IObjectStore store, Guid folderId, StoreClaim held, CancellationToken cancellation)
    {
        // Behind the cluster's own marks there is nothing as a rule, so this takes one request.
        var after = NameOf(held with { ReplacedId = Guid.AllBitsSet });
        while (await store.ListAsync(Prefix, after, cancellation).ConfigureAwait(false) is [.., var last] page)
        {
            var newer = ClaimsIn(page).Where(one => one.ReplacedId == folderId || one.ReplacedId == held.ReplacedId);
            if (newer.Select(NameOf).FirstOrDefault() is { } name)
            {
                return name;
            }

            after = last;
        }

        return null;
    }

    private static string NameOf(StoreClaim claim) => Prefix + claim;

    private static IEnumerable<StoreClaim> ClaimsIn(IEnumerable<string> names) => names
        .Select(name => StoreClaim.Parse(name[Prefix.Length..])).OfType<StoreClaim>().Where(claim => claim.Epoch > 0);
}
