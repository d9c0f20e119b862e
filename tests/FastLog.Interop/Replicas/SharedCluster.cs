using FastLog.Interop.Cluster;

namespace FastLog.Interop.Replicas;

/// <summary>A cluster that the tests of one class use one after the other, each with topics of its own.</summary>
public sealed class SharedCluster : IAsyncLifetime
{
    private ServerCluster? _cluster;

    /// <inheritdoc/>
    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _cluster?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>The cluster with all nodes running, whatever the test before has left.</summary>
    /// <param name="startAsync">Makes it for the first test.</param>
    internal async Task<ServerCluster> TakeAsync(Func<Task<ServerCluster>> startAsync)
    {
        _cluster ??= await startAsync();
        await _cluster.StartStoppedAsync();
        return _cluster;
    }
}
