using System.Collections.Concurrent;
using FastLog.Metadata.Images;
using FastLog.Records;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Stores;

namespace FastLog.Broker.Tests.Tiering;

/// <summary>An object store in memory. It counts the requests about topics, and lets them fail or hang.</summary>
internal sealed class MemoryStore : IObjectStore
{
    private readonly ConcurrentQueue<(StoreRequest Kind, string Name)> _requests = [];
    private volatile Func<StoreRequest, string, CancellationToken, Task>? _fault;

    public ConcurrentDictionary<string, byte[]> Objects { get; } = [];

    /// <summary>Awaited before a request is done; before a write, when its bytes have come.</summary>
    public Func<StoreRequest, string, CancellationToken, Task>? Fault
    {
        get => _fault;
        set => _fault = value;
    }

    /// <summary>The names of the topics' objects, in order.</summary>
    public List<string> Names => [.. Objects.Keys.Where(IsOfTopic).Order(StringComparer.Ordinal)];

    /// <summary>The objects that were asked for so far, once for each request.</summary>
    public List<string> Asked(StoreRequest kind, string suffix = "") =>
        [.. _requests.Where(one => Matches(one.Kind, one.Name, kind, suffix)).Select(one => one.Name)];

    /// <summary>Loses objects, and gives what puts them back.</summary>
    public Action Lose(string prefix)
    {
        var lost = Objects.Where(pair => pair.Key.StartsWith(prefix, StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(lost);
        lost.ForEach(pair => Objects.TryRemove(pair));
        return () => lost.ForEach(pair => Objects[pair.Key] = pair.Value);
    }

    /// <summary>Throttles requests until there is another <see cref="Fault"/>.</summary>
    public void Refuse(StoreRequest kind, string suffix = "") => Fault = (asked, name, _) =>
        Matches(asked, name, kind, suffix) ? throw new IOException("503 SlowDown") : Task.CompletedTask;

    /// <summary>Lets requests hang until they are given up, or what is returned is completed.</summary>
    public TaskCompletionSource Hold(StoreRequest kind, string suffix = "")
    {
        var end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Fault = (asked, name, cancellation) =>
            Matches(asked, name, kind, suffix) ? end.Task.WaitAsync(cancellation) : Task.CompletedTask;
        return end;
    }

    public async Task PutAsync(
        string name,
        long sizeInBytes,
        uint crc,
        Func<Task<ReadOnlyMemory<byte>>> nextPartAsync,
        CancellationToken cancellation)
    {
        using var bytes = new MemoryStream();
        while (bytes.Length < sizeInBytes)
        {
            bytes.Write((await nextPartAsync()).Span);
        }

        await BeginAsync(StoreRequest.Put, name, cancellation);
        Objects[name] = Crc32C.Compute(bytes.ToArray()) == crc ? bytes.ToArray() : throw new IOException("BadDigest");
    }

    public async Task<byte[]> GetAsync(string name, CancellationToken cancellation)
    {
        await BeginAsync(StoreRequest.Get, name, cancellation);
        return [.. Objects.GetValueOrDefault(name) ?? throw new FileNotFoundException(name)];
    }

    public async Task ReadAsync(string name, long position, Memory<byte> destination, CancellationToken cancellation) =>
        (await GetAsync(name, cancellation)).AsMemory((int)position, destination.Length).CopyTo(destination);

    public async Task<IReadOnlyList<string>> ListAsync(string prefix, string? after, CancellationToken cancellation)
    {
        await BeginAsync(StoreRequest.List, prefix, cancellation);
        return
        [
            .. Objects.Keys
                .Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
                .Where(name => string.CompareOrdinal(name, after) > 0)
                .Order(StringComparer.Ordinal)
                .Take(5),
        ];
    }

    public async Task DeleteAsync(IReadOnlyList<string> names, CancellationToken cancellation)
    {
        await BeginAsync(StoreRequest.Delete, names[0], cancellation);
        foreach (var name in names)
        {
            Objects.TryRemove(name, out _);
        }
    }

    public void Dispose()
    {
    }

    private static bool IsOfTopic(string name) =>
        !name.StartsWith(InternalTopics.ClusterMetadata, StringComparison.Ordinal)
        && !name.StartsWith(StoreOwners.Prefix, StringComparison.Ordinal);

    private static bool Matches(StoreRequest asked, string name, StoreRequest kind, string suffix) =>
        asked == kind && name.EndsWith(suffix, StringComparison.Ordinal);

    private async Task BeginAsync(StoreRequest kind, string name, CancellationToken cancellation)
    {
        await Task.Yield();
        if (IsOfTopic(name))
        {
            // Taken first: a request that a test has seen meets the fault that was set then.
            var fault = Fault;
            _requests.Enqueue((kind, name));
            await (fault?.Invoke(kind, name, cancellation) ?? Task.CompletedTask);
        }
    }
}
