namespace FastLog.Testing.Stores;

/// <summary>The server that the tests of a class share. The first that asks starts it.</summary>
public sealed class SharedMinio : IAsyncLifetime
{
    private readonly Lazy<Task<MinioServer>> _server = new(MinioServer.StartAsync);

    public Task<MinioServer> GetAsync() => _server.Value;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        if (_server is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
        {
            await (await _server.Value).DisposeAsync();
        }
    }
}
