using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Handlers;

public sealed class ApiVersionsHandlerTests(BrokerFixture fixture) : HandlerTests(fixture)
{
    /// <summary>What Kafka 4.4 serves.</summary>
    private static readonly (short Key, short Min, short Max)[] Expected =
    [
        (0, 0, 13), (1, 4, 18), (2, 1, 11), (3, 0, 13), (18, 0, 5), (19, 2, 7), (20, 1, 6), (21, 0, 2),
        (22, 0, 5), (23, 2, 4), (24, 0, 5), (25, 0, 4), (26, 0, 5), (27, 1, 2), (28, 0, 6), (32, 1, 4), (37, 0, 3),
        (60, 0, 2), (75, 0, 0),
        (8, 2, 10), (9, 1, 10), (10, 0, 6), (11, 0, 9), (12, 0, 4), (13, 0, 5), (14, 0, 5), (15, 0, 6), (16, 0, 5),
        (42, 0, 3), (47, 0, 0), (48, 0, 1), (49, 0, 1), (68, 0, 1), (69, 0, 1),
        (34, 1, 2), (35, 1, 5), (43, 0, 2), (45, 0, 1), (46, 0, 0), (55, 0, 2), (57, 0, 2), (61, 0, 0), (64, 0, 0),
        (65, 0, 0), (66, 0, 2), (80, 0, 1), (81, 0, 0),
        (17, 0, 1), (36, 0, 2), (38, 1, 3), (39, 1, 2), (40, 1, 2), (41, 1, 3), (50, 0, 0), (51, 0, 0),
        (29, 1, 3), (30, 1, 3), (31, 1, 3), (33, 0, 2), (44, 0, 1), (71, 0, 0), (72, 0, 0), (74, 0, 1),
        (76, 1, 1), (77, 1, 1), (78, 1, 2), (79, 1, 2), (90, 0, 1), (91, 0, 0), (92, 0, 0),
        (83, 0, 0), (84, 0, 0), (85, 0, 1), (86, 0, 0), (87, 0, 1),
        (88, 0, 1), (89, 0, 1), (93, 0, 0), (94, 0, 0),
        (1000, 0, 0), (1001, 0, 0), (1003, 0, 0), (1004, 0, 0), (1006, 0, 0), (1008, 0, 0),
    ];

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    public void Exactly_the_handlers_apis_are_advertised_in_kafkas_ranges(short version)
    {
        var response = Client.Send(Request(), version);

        Assert.Equal(ErrorCode.None, response.ErrorCode);
        Assert.Equal(Expected.Order(), response.ApiKeys.Select(api => (api.ApiKey, api.MinVersion, api.MaxVersion)));
    }

    [Theory]
    [InlineData(6)]
    [InlineData(99)]
    [InlineData(short.MaxValue)]
    [InlineData(-1)]
    public void An_unknown_version_is_answered_in_version_0_with_the_versions_there_are(short version)
    {
        var frame = Client.Frame(Request(), 4);
        frame[6] = (byte)(version >> 8);
        frame[7] = (byte)version;

        var response = TestClient.Decode<ApiVersionsResponse>(
            Client.SendBytes(frame), ApiKey.ApiVersions, 0, out var correlationId);

        Assert.Equal(1, correlationId);
        Assert.Equal(ErrorCode.UnsupportedVersion, response.ErrorCode);
        var only = Assert.Single(response.ApiKeys);
        Assert.Equal((18, 0, 5), (only.ApiKey, only.MinVersion, only.MaxVersion));
        Assert.NotEmpty(Client.Send(Request(), 3).ApiKeys);
    }

    [Theory]
    [InlineData("bad name!", "1.0")]
    [InlineData("", "1.0")]
    [InlineData("name", "")]
    [InlineData("-name", "1.0")]
    [InlineData("name.", "1.0")]
    [InlineData("name", "1.0\n")]
    public void A_bad_software_name_or_version_is_an_invalid_request(string name, string softwareVersion)
    {
        var response = Client.Send(
            new ApiVersionsRequest { ClientSoftwareName = name, ClientSoftwareVersion = softwareVersion }, 3);

        Assert.Equal(ErrorCode.InvalidRequest, response.ErrorCode);
        Assert.Empty(response.ApiKeys);
    }

    [Theory]
    [InlineData("fastlog", true)]
    [InlineData("apache-kafka-java", true)]
    [InlineData("librdkafka", false)]
    public void Only_software_without_Nagles_algorithm_is_spared_quick_acknowledgements(string name, bool isSpared)
    {
        Client.Send(new ApiVersionsRequest { ClientSoftwareName = name, ClientSoftwareVersion = "1" }, 3);

        var connection = Broker.Server.Connections.Single(one => one.RemoteEndPoint.Port == Client.LocalEndPoint.Port);
        Assert.Equal(isSpared, connection.PeerHasNoDelay);
    }

    [Fact]
    public void Version_3_hides_features_whose_lowest_level_is_0()
    {
        Assert.DoesNotContain(Client.Send(Request(), 3).SupportedFeatures, feature => feature.MinVersion == 0);
        var all = Client.Send(Request(), 4);

        Assert.Contains(all.SupportedFeatures, feature => feature.MinVersion == 0);
        var level = Assert.Single(all.FinalizedFeatures, feature => feature.Name == "metadata.version");
        Assert.Equal((25, 25), (level.MinVersionLevel, level.MaxVersionLevel));
        Assert.True(all.FinalizedFeaturesEpoch > 0);
    }

    [Theory]
    [InlineData("", 1, ErrorCode.None)]
    [InlineData("", 2, ErrorCode.RebootstrapRequired)]
    [InlineData("-other", 1, ErrorCode.RebootstrapRequired)]
    [InlineData("", -1, ErrorCode.InvalidRequest)]
    [InlineData(null, 1, ErrorCode.InvalidRequest)]
    public void A_client_that_means_another_broker_has_to_bootstrap_again(string? suffix, int nodeId, ErrorCode error)
    {
        var (request, clusterId) = (Request(), Client.Send(new DescribeClusterRequest(), 0).ClusterId);
        (request.ClusterId, request.NodeId) = (suffix is null ? null : clusterId + suffix, nodeId);
        Assert.Equal(error, Client.Send(request, 5).ErrorCode);
    }

    private static ApiVersionsRequest Request() =>
        new() { ClientSoftwareName = "fastlog-test", ClientSoftwareVersion = "1.0" };
}
