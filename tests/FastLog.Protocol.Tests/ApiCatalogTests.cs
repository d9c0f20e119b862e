namespace FastLog.Protocol.Tests;

public sealed class ApiCatalogTests
{
    [Fact]
    public void Only_Produce_is_advertised_below_what_is_served()
    {
        ApiInfo produce = ApiCatalog.Get(ApiKey.Produce);
        Assert.Equal(0, produce.AdvertisedMinVersion);
        Assert.Equal(3, produce.MinVersion);
        Assert.Equal(13, produce.MaxVersion);
        ApiInfo join = ApiCatalog.Get(ApiKey.JoinGroup);
        Assert.Equal((0, 0), (join.AdvertisedMinVersion, join.MinVersion));
        Assert.All(
            ApiCatalog.All.Where(info => info.Key is not ApiKey.Produce),
            info => Assert.Equal(info.MinVersion, info.AdvertisedMinVersion));
    }

    // Group "g", a session of 7 ms, from version 1 on 9 ms to rebalance, no member id, type "c", no protocols.
    [Theory]
    [InlineData(0, "000167" + "00000007" + "0000" + "000163" + "00000000", -1)]
    [InlineData(1, "000167" + "00000007" + "00000009" + "0000" + "000163" + "00000000", 9)]
    public void JoinGroup_has_a_rebalance_timeout_from_version_1_on(short version, string hex, int rebalanceTimeoutMs)
    {
        var reader = new MessageReader(Convert.FromHexString(hex));
        var request = new Messages.JoinGroupRequest();
        request.Decode(ref reader, version);

        Assert.Equal(rebalanceTimeoutMs, request.RebalanceTimeoutMs);
        Assert.Equal("c", request.ProtocolType);
    }

    [Theory]
    [InlineData("generated, to a broker of Kafka 4.4", ApiListeners.Broker)]
    [InlineData("generated, to a controller of Kafka 4.4", ApiListeners.Controller)]
    public void Catalog_is_what_kafka_advertises(string client, ApiListeners listener)
    {
        Golden.GoldenFrame frame = Golden.GoldenFrame.All
            .Single(f => f.Client == client);
        var reader = new MessageReader(frame.Response);
        ResponseHeader.Decode(ref reader, ApiKey.ApiVersions, 4);
        var response = new Messages.ApiVersionsResponse();
        response.Decode(ref reader, 4);

        ApiKey[] withTelemetryReceiverOnly = [ApiKey.GetTelemetrySubscriptions, ApiKey.PushTelemetry];
        Assert.Equal(
            response.ApiKeys.Select(a => (a.ApiKey, a.MinVersion, a.MaxVersion)).Order(),
            ApiCatalog.All
                .Where(info => info.Listeners.HasFlag(listener) && !info.IsUnstable && info.Key < ApiKey.AlterMirror)
                .Where(info => !withTelemetryReceiverOnly.Contains(info.Key))
                .Select(info => ((short)info.Key, info.AdvertisedMinVersion, info.MaxVersion))
                .Order());
    }

    [Fact]
    public void Requests_and_responses_agree_with_their_row()
    {
        foreach (ApiInfo info in ApiCatalog.All)
        {
            IRequest request = ApiCatalog.CreateRequest(info.Key);
            IResponse response = ApiCatalog.CreateResponse(info.Key);
            Assert.Equal(info.Key, request.ApiKey);
            Assert.Equal(info.Key, response.ApiKey);
            Assert.Equal(info.Versions, request.Versions);
            Assert.Equal(info.Versions, response.Versions);
            Assert.Equal($"{info.Name}Request", request.GetType().Name);
            Assert.Equal(info.Name, info.Key.ToString());
        }
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(4)]
    [InlineData(95)]
    [InlineData(short.MaxValue)]
    [InlineData(short.MinValue)]
    public void Unknown_keys_are_refused(short key)
    {
        Assert.False(ApiCatalog.TryGet(key, out _));
        Assert.Throws<ProtocolException>(() => ApiCatalog.CreateRequest((ApiKey)key));
        Assert.Throws<ProtocolException>(() => ApiCatalog.CreateResponse((ApiKey)key));
        Assert.Throws<ProtocolException>(() => ApiCatalog.IsFlexible((ApiKey)key, 0));
    }

    [Fact]
    public void Response_headers_of_api_versions_never_have_tags()
    {
        Assert.Equal(4, HeaderBytes(ApiKey.ApiVersions, 3));
        Assert.Equal(4, HeaderBytes(ApiKey.Metadata, 8));
        Assert.Equal(5, HeaderBytes(ApiKey.Metadata, 9));
    }

    private static long HeaderBytes(ApiKey key, short version)
    {
        MessageWriter writer = MessageWriter.Measuring();
        new ResponseHeader(1).Encode(ref writer, key, version);
        return writer.BytesWritten;
    }
}
