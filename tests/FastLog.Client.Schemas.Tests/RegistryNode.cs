using System.Buffers;
using FastLog.Client.Serialization;
using FastLog.Hosting;
using FastLog.Schemas.Rest;
using FastLog.Testing;

namespace FastLog.Client.Schemas.Tests;

/// <summary>A node with its schema registry, and a client of it.</summary>
public sealed class RegistryNode : IAsyncLifetime
{
    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private NodeHost _node = null!;

    public Uri Url => _node.SchemaRegistryUrl!;

    public SchemaRegistryClient Client { get; private set; } = null!;

    public static async Task<byte[]> WriteAsync<T>(ISerializer<T> serializer, string topic, T value)
    {
        var output = new ArrayBufferWriter<byte>();
        await serializer.SerializeAsync(value, output, new(topic, IsKey: false, []), default);
        return output.WrittenSpan.ToArray();
    }

    public static Task<T> ReadAsync<T>(IDeserializer<T> deserializer, byte[] bytes) =>
        deserializer.DeserializeAsync(bytes, new("any", IsKey: false, []), default).AsTask();

    public async ValueTask InitializeAsync()
    {
        _node = await NodeHost.StartAsync(_scratch.Path, ["schema.registry.listeners=http://127.0.0.1:0"]);
        Client = new(new() { Urls = [Url] });
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await _node.DisposeAsync();
        _scratch.Dispose();
    }
}
