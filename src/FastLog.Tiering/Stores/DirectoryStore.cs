using FastLog.Storage;

namespace FastLog.Tiering.Stores;

/// <summary>Objects as files of a directory that all brokers share.</summary>
internal sealed class DirectoryStore(string root, IFileSystem files) : IObjectStore
{
    public async Task PutAsync(
        string name, long sizeInBytes, Func<Task<ReadOnlyMemory<byte>>> nextPartAsync, CancellationToken cancellation)
    {
        var path = Path.Combine(root, name);
        files.CreateDirectory(Path.GetDirectoryName(path)!);
        using (var file = files.Open(path + ".tmp", FileOpenMode.CreateOrTruncate))
        {
            for (var position = 0L; position < sizeInBytes;)
            {
                var part = await nextPartAsync().ConfigureAwait(false);
                file.Write(position, part.Span);
                position += part.Length;
            }

            file.FlushData();
        }

        files.Rename(path + ".tmp", path);
        files.SyncDirectory(Path.GetDirectoryName(path)!);
    }

    public Task<byte[]> GetAsync(string name, CancellationToken cancellation) =>
        File.ReadAllBytesAsync(Path.Combine(root, name), cancellation);

    public async Task ReadAsync(string name, long position, Memory<byte> destination, CancellationToken cancellation)
    {
        using var file = File.OpenRead(Path.Combine(root, name));
        file.Position = position;
        await file.ReadExactlyAsync(destination, cancellation).ConfigureAwait(false);
    }

    public Task<IReadOnlyList<string>> ListAsync(string prefix, string? after, CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<string>>(!Directory.Exists(Path.Combine(root, prefix)) ? [] :
        [
            .. Directory.EnumerateFiles(Path.Combine(root, prefix), "*", SearchOption.AllDirectories)
                .Select(path => Path.GetRelativePath(root, path))
                .Where(name => string.CompareOrdinal(name, after) > 0)
                .Order(StringComparer.Ordinal),
        ]);

    public Task DeleteAsync(IReadOnlyList<string> names, CancellationToken cancellation)
    {
        foreach (var name in names)
        {
            files.DeleteFile(Path.Combine(root, name));
        }

        return Task.CompletedTask;
    }

    public void Dispose()
    {
    }
}
