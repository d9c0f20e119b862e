using FastLog.Broker.Tests.Golden;
using FastLog.Broker.Tests.Harness;
using FastLog.Cluster;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Storage;

namespace FastLog.Broker.Tests.Listeners;

/// <summary>A node that is broker and controller, each with a listener of its own.</summary>
public sealed class ControllerListenerTests : IAsyncLifetime
{
    private TestBroker _broker = null!;
    private TestClient _client = null!;
    private TestClient _controller = null!;

    public async ValueTask InitializeAsync()
    {
        _broker = await TestBroker.StartAsync(
            "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0", "controller.listener.names=CONTROLLER");
        _client = _broker.Connect();
        _controller = new TestClient(_broker.Server.EndPoints.Single(bound => bound.Name == "CONTROLLER").EndPoint);
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        _controller.Dispose();
        await _broker.DisposeAsync();
    }

    [Fact]
    public void Each_listener_tells_of_its_own_apis()
    {
        var ofClients = ApisOf(_client);
        var ofController = ApisOf(_controller);

        Assert.All(ofClients, api => Assert.True(ApiCatalog.Get(api).Listeners.HasFlag(ApiListeners.Broker), $"{api}"));
        Assert.All(
            ofController, api => Assert.True(ApiCatalog.Get(api).Listeners.HasFlag(ApiListeners.Controller), $"{api}"));
        Assert.Contains(ApiKey.Vote, ofController);
        Assert.DoesNotContain(ApiKey.Metadata, ofController);
        Assert.DoesNotContain(ApiKey.Envelope, ofClients);
        // All that only controllers answer is there.
        Assert.Empty(ApiCatalog.All
            .Where(api => api.Listeners == ApiListeners.Controller)
            .Select(api => api.Key)
            .Except(ofController));
    }

    [Fact]
    public async Task Who_votes_by_the_log_has_kraft_version_1_for_good()
    {
        string[] Properties(int port) =>
        [
            "node.id=1",
            "process.roles=broker,controller",
            $"listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:{port}",
            "controller.listener.names=CONTROLLER",
        ];

        await using var broker = await TestBroker.StartAsync(new PosixFileSystem(), directory =>
        {
            // Voters are written down with their ports, so the formatter wants to know one.
            var given = ServerProperties.Empty.With([.. Properties(9093), $"log.dirs={directory}"]);
            var format = new StorageFormat
            {
                Config = BrokerConfig.Parse(given, "localhost").Config,
                ClusterId = "DynamicVotersAAAAAAAAA",
                Voters = InitialVoters.Standalone,
            };
            StorageFormatter.Format(format, new PosixFileSystem(), TimeProvider.System);
            return Properties(0);
        });
        using var client = broker.Connect();
        var lower = new UpdateFeaturesRequest
        {
            FeatureUpdates = { new() { Feature = "kraft.version", MaxVersionLevel = 0, UpgradeType = 2 } },
        };
        var other = new UpdateFeaturesRequest
        {
            FeatureUpdates = { new() { Feature = "group.version", MaxVersionLevel = 0, UpgradeType = 2 } },
        };

        Assert.Equal(ErrorCode.InvalidUpdateVersion, client.Send(lower, 2).ErrorCode);
        Assert.Equal(ErrorCode.None, client.Send(other, 2).ErrorCode);
        Assert.Equal((short?)1, KRaftVersionOf(client));
        Assert.Null(KRaftVersionOf(_client));
    }

    [Fact]
    public void What_is_not_the_listeners_is_refused()
    {
        _controller.SendOnly(_controller.Frame(new MetadataRequest(), 9));

        Assert.True(_controller.IsClosedByBroker());
    }

    [Theory]
    [InlineData(1, 2, ErrorCode.MismatchedEndpointType)]
    [InlineData(2, 1, ErrorCode.MismatchedEndpointType)]
    [InlineData(1, 7, ErrorCode.UnsupportedEndpointType)]
    [InlineData(1, 1, ErrorCode.None)]
    public void The_cluster_is_described_by_the_nodes_of_the_listener(
        int listener, sbyte endPointType, ErrorCode expected)
    {
        var asked = listener == 1 ? _client : _controller;

        var response = asked.Send(new DescribeClusterRequest { EndpointType = endPointType }, 1);

        Assert.Equal(expected, response.ErrorCode);
        Assert.Equal(expected == ErrorCode.None ? 1 : 0, response.Brokers.Count);
    }

    [Fact]
    public void An_envelope_of_a_kafka_broker_is_answered()
    {
        foreach (var row in GoldenRow.Of(ApiKey.Envelope))
        {
            var frame = new byte[row.Request.Length + sizeof(int)];
            System.Buffers.Binary.BinaryPrimitives.WriteInt32BigEndian(frame, row.Request.Length);
            row.Request.CopyTo(frame, sizeof(int));

            var response = TestClient.Decode<EnvelopeResponse>(_controller.SendBytes(frame), ApiKey.Envelope, 0, out _);

            Assert.Equal(ErrorCode.None, response.ErrorCode);
            Assert.NotNull(response.ResponseData);
        }
    }

    private static ApiKey[] ApisOf(TestClient client) =>
        [.. VersionsOf(client).ApiKeys.Select(api => (ApiKey)api.ApiKey)];

    private static short? KRaftVersionOf(TestClient client) =>
        VersionsOf(client).FinalizedFeatures.SingleOrDefault(
            feature => feature.Name == "kraft.version")?.MaxVersionLevel;

    private static ApiVersionsResponse VersionsOf(TestClient client) =>
        client.Send(new ApiVersionsRequest { ClientSoftwareName = "test", ClientSoftwareVersion = "1" }, 4);
}
