using FastLog.Broker.Quotas;
using FastLog.Configs;
using FastLog.Security.Quotas;

namespace FastLog.Broker.Tests.Quotas;

public sealed class ConnectionRatesTests
{
    [Theory]
    [InlineData("max.connection.creation.rate=1")]
    [InlineData("listener.name.clients.max.connection.creation.rate=1")]
    public void Clients_that_connect_too_fast_wait_and_nodes_do_not(string limit)
    {
        var properties = ServerProperties.Parse($"""
            listeners=CLIENTS://127.0.0.1:0,NODES://127.0.0.1:0
            listener.security.protocol.map=CLIENTS:PLAINTEXT,NODES:PLAINTEXT
            inter.broker.listener.name=NODES
            {limit}
            """);
        var config = BrokerConfig.Parse(properties, "localhost").Config;
        var clock = new ManualClock();
        var rates = new ConnectionRates(() => config, () => QuotaTable.Empty, clock);

        var delays = Enumerable.Range(0, 50).Select(_ => rates.Delay("CLIENTS")).ToList();

        Assert.Equal(TimeSpan.Zero, delays[0]);
        Assert.Equal(TimeSpan.FromSeconds(1), delays[^1]);
        Assert.Equal(TimeSpan.Zero, rates.Delay("NODES"));
        clock.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(TimeSpan.Zero, rates.Delay("CLIENTS"));
    }
}
