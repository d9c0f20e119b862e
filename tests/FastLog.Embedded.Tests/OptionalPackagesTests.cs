using System.Net.Http.Json;
using Confluent.Kafka;
using FastLog.Configs;
using FastLog.Embedded.Registry;

namespace FastLog.Embedded.Tests;

public sealed class OptionalPackagesTests : OtherSystem
{
    [Fact]
    [Trait("Speed", "Slow")]
    public async Task The_registry_keeps_its_address_and_schemas_over_a_kill_and_validates_records()
    {
        await using var broker = await StartAsync(options => options.WithSchemaRegistry().Topics
            .Add(new("t") { Configs = { ["confluent.value.schema.validation"] = "true" } }));
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var subjects = $"{broker.SchemaRegistryUrl}/subjects";
        (await http.PostAsJsonAsync($"{subjects}/t-value/versions", new { schema = "\"null\"" }))
            .EnsureSuccessStatusCode();

        await broker.Nodes[0].KillAsync();
        await broker.Nodes[0].StartAsync();

        await Clients.ProduceAsync(Clients.ConfigOf(broker), "t", "\0\0\0\0\u0001");
        await Assert.ThrowsAsync<ProduceException<string, string>>(
            () => Clients.ProduceAsync(Clients.ConfigOf(broker), "t", "no schema"));
        Assert.Equal("""["t-value"]""", await http.GetStringAsync(subjects));
    }

    [Fact]
    public async Task A_broker_without_a_registry_names_its_package()
    {
        await using var broker = await StartAsync();

        Assert.Contains(
            "FastLog.Embedded.Registry",
            Assert.Throws<InvalidOperationException>(() => broker.SchemaRegistryUrl).Message);
    }

    [Fact]
    public async Task A_mirror_is_refused_because_nothing_would_let_topics_and_groups_follow()
    {
        await using var broker = await StartAsync(_ => { });
        await using var admin = new Client.AdminClient(new() { BootstrapServers = broker.BootstrapServers });

        var refusal = await Assert.ThrowsAsync<Client.KafkaException>(() => admin.AlterMirrorAsync(
            "m", new(Protocol.MirrorAction.Create) { BootstrapServers = broker.BootstrapServers }));

        Assert.Contains("can only be the source of a mirror", refusal.Message);
    }

    [Theory]
    [InlineData("AWSSDK*", "s3://history", "FastLog.Tiering.S3")]
    [InlineData("Azure.*", "azure://account/history", "FastLog.Tiering.Azure")]
    public async Task No_SDK_is_brought_along_and_a_store_names_its_package(string sdk, string url, string package)
    {
        Assert.Empty(Directory.GetFiles(AppContext.BaseDirectory, sdk));

        var refusal = await Assert.ThrowsAsync<ConfigException>(() => StartAsync(options =>
        {
            options.Properties["remote.log.storage.system.enable"] = "true";
            options.Properties["fastlog.remote.storage.url"] = url;
        }));

        Assert.Contains(package, refusal.Message);
    }
}
