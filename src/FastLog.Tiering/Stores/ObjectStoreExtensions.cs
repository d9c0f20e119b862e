using System.Runtime.CompilerServices;
using FastLog.Records;

namespace FastLog.Tiering.Stores;

/// <summary>What can be done with any store.</summary>
public static class ObjectStoreExtensions
{
    private const int DeletedAtOnceMax = 1000;

    /// <summary>Deletes any number of objects.</summary>
    public static async Task DeleteAllAsync(
        this IObjectStore store, IEnumerable<string> names, CancellationToken cancellation)
    {
        foreach (var some in names.Chunk(DeletedAtOnceMax))
        {
            await store.DeleteAsync(some, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Stores a small object.</summary>
    public static Task PutAsync(
        this IObjectStore store, string name, ReadOnlyMemory<byte> bytes, CancellationToken cancellation) =>
        store.PutAsync(name, bytes.Length, Crc32C.Compute(bytes.Span), () => Task.FromResult(bytes), cancellation);

    /// <summary>All names that begin with a prefix, in order.</summary>
    public static async Task<List<string>> ListAllAsync(
        this IObjectStore store, string prefix, CancellationToken cancellation)
    {
        List<string> names = [];
        await foreach (var page in store.ListPagesAsync(prefix, cancellation).ConfigureAwait(false))
        {
            names.AddRange(page);
        }

        return names;
    }

    /// <summary>All names that begin with a prefix, in order, page by page.</summary>
    public static async IAsyncEnumerable<IReadOnlyList<string>> ListPagesAsync(
        this IObjectStore store, string prefix, [EnumeratorCancellation] CancellationToken cancellation)
    {
        string? after = null;
        while (await store.ListAsync(prefix, after, cancellation).ConfigureAwait(false) is [.., var last] page)
        {
            yield return page;
            after = last;
        }
    }
}
