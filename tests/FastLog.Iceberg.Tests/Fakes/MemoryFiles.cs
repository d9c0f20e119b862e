using System.Collections.Concurrent;
using FastLog.Iceberg.Files;

namespace FastLog.Iceberg.Tests.Fakes;

internal sealed class MemoryFiles : ITableFiles
{
    public ConcurrentDictionary<string, byte[]> Contents { get; } = new();

    /// <summary>Gets the location, and may wait or throw.</summary>
    public Func<string, Task>? BeforeWrite { get; set; }

    public async Task WriteAsync(string location, ReadOnlyMemory<byte> bytes, CancellationToken cancellation)
    {
        await (BeforeWrite?.Invoke(location) ?? Task.CompletedTask);
        var copy = bytes.ToArray();
        Assert.True(bytes.Span.SequenceEqual(Contents.GetOrAdd(location, copy)), $"{location} was overwritten.");
    }

    public Task<byte[]> ReadAsync(string location, CancellationToken cancellation) =>
        Contents.TryGetValue(location, out var bytes)
            ? Task.FromResult<byte[]>([.. bytes])
            : Task.FromException<byte[]>(new FileNotFoundException($"{location} does not exist."));

    public async Task ReadAsync(
        string location, long position, Memory<byte> destination, CancellationToken cancellation) =>
        (await ReadAsync(location, cancellation)).AsMemory((int)position, destination.Length).CopyTo(destination);

    public IAsyncEnumerable<string> ListAsync(string folder, CancellationToken cancellation) => Contents.Keys
        .Where(location => FileLocation.IsInside(location, folder))
        .Order(StringComparer.Ordinal)
        .ToAsyncEnumerable();

    public Task DeleteAsync(IEnumerable<string> locations, CancellationToken cancellation)
    {
        foreach (var location in locations)
        {
            Contents.TryRemove(location, out _);
        }

        return Task.CompletedTask;
    }
}
