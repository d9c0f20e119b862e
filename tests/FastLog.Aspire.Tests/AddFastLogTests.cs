using System.Net;
using System.Net.Sockets;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using FastLog.Client;
using FastLog.Embedded;
using Microsoft.Extensions.DependencyInjection;

namespace FastLog.Aspire.Tests;

/// <summary>The app host's model without its orchestrator, which is a large download:
/// tools/release/aspire-check.sh runs that.</summary>
public sealed class AddFastLogTests
{
    [Fact]
    public async Task The_connection_string_leads_to_a_broker_that_ends_with_the_app_host()
    {
        var (app, kafka) = await InitializeAsync(new() { Topics = { new("orders") } });
        string servers;
        await using (app)
        {
            await app.ResourceNotifications.WaitForResourceAsync("kafka", KnownResourceStates.Running, Wait.Timeout());
            servers = (await kafka.GetConnectionStringAsync(Wait.Timeout()))!;
            Assert.Matches(@"^127\.0\.0\.1:\d+$", servers);
            await using var admin = new AdminClient(new ClientOptions { BootstrapServers = servers });
            Assert.Equal("orders", Assert.Single(await admin.ListTopicsAsync()).Name);
        }

        using var client = new TcpClient();
        await Assert.ThrowsAsync<SocketException>(() => client.ConnectAsync(IPEndPoint.Parse(servers)));
    }

    [Fact]
    public async Task A_broker_that_cannot_start_is_a_failed_resource()
    {
        var (app, kafka) = await InitializeAsync(new() { Properties = { ["num.partitions"] = "many" } });
        await using (app)
        {
            await app.ResourceNotifications
                .WaitForResourceAsync("kafka", KnownResourceStates.FailedToStart, Wait.Timeout());
            var failure = await Assert.ThrowsAsync<ArgumentException>(() => kafka.GetConnectionStringAsync().AsTask());
            Assert.StartsWith("num.partitions", failure.Message, StringComparison.Ordinal);
        }
    }

    private static async Task<(DistributedApplication App, IResourceWithConnectionString Kafka)> InitializeAsync(
        EmbeddedBrokerOptions options)
    {
        var builder = DistributedApplication.CreateBuilder(
            new DistributedApplicationOptions { DisableDashboard = true });
        var kafka = builder.AddFastLog("kafka", options).Resource;
        var app = builder.Build();
        var logs = app.Services.GetRequiredService<ResourceLoggerService>();
        await builder.Eventing.PublishAsync(
            new InitializeResourceEvent(kafka, builder.Eventing, logs, app.ResourceNotifications, app.Services));
        return (app, kafka);
    }
}
