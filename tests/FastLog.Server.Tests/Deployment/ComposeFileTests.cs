using System.Text.RegularExpressions;
using FastLog.Configs;
using FastLog.Configs.Variables;

namespace FastLog.Server.Tests.Deployment;

/// <summary>The compose files' variables, read as the image reads them. tools/release/deploy-check.sh runs the files.
/// </summary>
public sealed class ComposeFileTests : IDisposable
{
    private readonly ScratchDirectory _root = new(isInMemory: true);

    [Theory]
    [InlineData("compose.yaml", 1)]
    [InlineData("compose.cluster.yaml", 3)]
    public void Each_service_tells_the_host_its_published_port_and_containers_its_name(string file, int count)
    {
        var services = ReadServices(file);

        Assert.Equal(count, services.Count);
        Assert.All(services, service =>
        {
            var (opened, advertised) = (service.Config.Listeners, service.Config.AdvertisedListeners);
            Assert.Equal(["localhost", service.Name], advertised.Select(listener => listener.Host));
            Assert.Contains($"- 127.0.0.1:{advertised[0].Port}:{opened[0].Port}\n", service.Text);
            Assert.Equal(opened[1].Port, advertised[1].Port);
            Assert.Equal(opened[1].Name, service.Config.InterBrokerListenerName);
            Assert.Contains($":{Path.GetDirectoryName(service.Config.LogDirs[0])}\n", service.Text);
        });
    }

    [Fact]
    public void The_three_nodes_are_the_voters_of_one_cluster()
    {
        var services = ReadServices("compose.cluster.yaml");

        var voters = services.Select(service =>
            $"{service.Config.NodeId}@{service.Name}:{Assert.Single(service.Config.ControllerListeners).Port}");
        Assert.Contains($"VOTERS: {string.Join(',', voters)}\n", Packaging.Read("compose.cluster.yaml"));
        Assert.NotNull(Assert.Single(services.Select(service => service.Config.ClusterId).Distinct()));
        Assert.All(services, service => Assert.Equal(3, service.Config.DefaultReplicationFactor));
    }

    public void Dispose() => _root.Dispose();

    // Variables above `services:` are those that all services merge in.
    private List<Service> ReadServices(string file)
    {
        var parts = Packaging.Read(file).Split(["\nservices:\n", "\nvolumes:\n"], StringSplitOptions.None);
        return
        [
            .. Regex.Matches(parts[1], @"^  (\S+):\n(?:    .*\n)+", RegexOptions.Multiline)
                .Select(service => new Service(service.Groups[1].Value, service.Value, Read(parts[0] + service.Value))),
        ];
    }

    private BrokerConfig Read(string text)
    {
        var variables = Regex.Matches(Packaging.Read("Containerfile"), @"^ENV (\w+)=(.*)$", RegexOptions.Multiline)
            .Concat(Regex.Matches(text, "^ +([A-Z_]+): \"?(.*?)\"?$", RegexOptions.Multiline))
            .ToDictionary(variable => variable.Groups[1].Value, variable => variable.Groups[2].Value);
        var settings = NodeSettings.Read(
            new NodeSources(Packaging.PathOf("container.properties")) { Environment = variables, Root = _root.Path });
        Assert.Empty(settings.Warnings);
        return settings.Config;
    }

    private sealed record Service(string Name, string Text, BrokerConfig Config);
}
