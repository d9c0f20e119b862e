using System.Collections.Concurrent;

namespace FastLog.Tiering.Stores;

/// <summary>The calls that take a cloud store many requests.</summary>
public static class StoreSteps
{
    private const int DeletesAtOnce = 16;

    /// <summary>Follows markers to the first page with names. Servers send empty pages while they pass over deleted
    /// objects and old versions.</summary>
    /// <param name="readPageAsync">Reads the page at a marker, or the first one.</param>
    public static async Task<IReadOnlyList<string>> ListAsync(Func<string?, Task<Page>> readPageAsync)
    {
        var page = await readPageAsync(null).ConfigureAwait(false);
        while (page is { Names: [], NextMarker: { Length: > 0 } marker })
        {
            page = await readPageAsync(marker).ConfigureAwait(false);
            if (page.Names is [] && page.NextMarker == marker)
            {
                throw StoreFailure.Lasting("the object store sends the same empty page of a listing again and again");
            }
        }

        return page.Names;
    }

    /// <summary>Deletes objects one by one. One that fails does not keep the others, but many failures in a row end
    /// the work, since the store is then down.</summary>
    public static async Task DeleteEachAsync(IReadOnlyList<string> names, Func<string, Task> deleteAsync)
    {
        var left = new ConcurrentQueue<string>(names);
        var (failed, failuresInRow) = (Task.CompletedTask, 0);
        await Task.WhenAll(names.Take(DeletesAtOnce).Select(_ => WorkAsync())).ConfigureAwait(false);
        await failed.ConfigureAwait(false);

        async Task WorkAsync()
        {
            while (Volatile.Read(ref failuresInRow) < DeletesAtOnce && left.TryDequeue(out var name))
            {
                var deletion = deleteAsync(name);
                try
                {
                    await deletion.ConfigureAwait(false);
                    Volatile.Write(ref failuresInRow, 0);
                }
                catch (IOException)
                {
                    failed = deletion;
                    Interlocked.Increment(ref failuresInRow);
                }
            }
        }
    }

    /// <summary>One answer to a listing. The last has no marker.</summary>
    public readonly record struct Page(IReadOnlyList<string> Names, string? NextMarker);
}
