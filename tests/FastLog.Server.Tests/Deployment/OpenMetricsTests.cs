using FastLog.Configs;

namespace FastLog.Server.Tests.Deployment;

/// <summary>Which listeners close the metrics. The first one is that of the nodes.</summary>
public sealed class OpenMetricsTests
{
    [Theory]
    [InlineData("A://:1", "", true)]
    [InlineData("A://:1", "ssl.client.auth=required", false)]
    [InlineData("A://:1", "ssl.client.auth=requested", false)]
    [InlineData("A://:1", "ssl.client.auth=required\nhttp.metrics.anonymous=true", true)]
    [InlineData("A://:1,B://:2", "listener.name.b.ssl.client.auth=required", false)]
    [InlineData("A://:1,B://:2", "listener.name.a.ssl.client.auth=required", true)]
    [InlineData("A://:1,B://127.0.0.1:2", "listener.name.a.ssl.client.auth=required", false)]
    public void Certificates_close_them_unless_only_nodes_need_one(string listeners, string more, bool areOpen)
    {
        var properties = ServerProperties.Parse($"""
            listeners={listeners}
            listener.security.protocol.map=A:SSL,B:SSL
            inter.broker.listener.name=A
            ssl.keystore.location=node.pem
            {more}
            """);

        Assert.Equal(areOpen, BrokerConfig.Parse(properties, "box").Config.AreMetricsOpen);
    }
}
