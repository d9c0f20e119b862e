namespace FastLog.Testing.Stores;

/// <summary>The server that the tests of a class share. The first that asks starts it.</summary>
public sealed class SharedMinio : IAsyncLifetime
{
    private readonly Lazy<Task<MinioServer>> _server = new(MinioServer.StartAsync);

    public Task<MinioServer> GetAsync() => _server.Value;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_server is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
        {
            await (await _server.Value).DisposeAsync();
        }
    }
}
