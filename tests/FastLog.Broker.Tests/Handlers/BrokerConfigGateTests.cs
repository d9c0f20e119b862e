using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Testing.Brokers;

namespace FastLog.Broker.Tests.Handlers;

/// <summary>Who judges a change of a broker's configuration.</summary>
public sealed class BrokerConfigGateTests : IAsyncLifetime
{
    private const sbyte BrokerType = 4;

    private readonly BrokerCluster _nodes = new(2, id => [$"num.io.threads={(id == 1 ? 4 : 64)}"]);

    public ValueTask InitializeAsync() => _nodes.InitializeAsync();

    public ValueTask DisposeAsync() => _nodes.DisposeAsync();

    [Fact]
    public async Task Each_broker_judges_its_own_keys_with_either_request_and_no_others()
    {
        await _nodes.AgreeAsync();
        using var first = new TestClient(_nodes[1].EndPoints[0].EndPoint);
        using var second = new TestClient(_nodes[2].EndPoints[0].EndPoint);

        Assert.Equal(ErrorCode.InvalidConfig, Replace(first, "1", "100"));
        Assert.Equal(ErrorCode.InvalidConfig, second.Configure(BrokerType, "2", ("num.io.threads", "6")).ErrorCode);
        Assert.Equal(ErrorCode.None, first.Configure(BrokerType, "1", ("num.io.threads", "6")).ErrorCode);
        Assert.Equal(ErrorCode.None, Replace(second, "2", "100"));
        Assert.Equal("6", first.Value(BrokerType, "1", "num.io.threads").Value);
        Assert.Equal("100", second.Value(BrokerType, "2", "num.io.threads").Value);

        Assert.Equal(ErrorCode.InvalidRequest, Replace(first, "2", "101"));
        Assert.Equal(
            ErrorCode.None,
            first.Configure(BrokerType, "2", ("num.io.threads", null), ("leader.replication.throttled.rate", "9"))
                .ErrorCode);

        var mixed = ConfigRequests.Changing(BrokerType, "2", ("num.io.threads", "65"));
        mixed.Resources.Add(ConfigRequests.Changing(BrokerType, "1", ("num.io.threads", "7")).Resources[0]);
        Assert.Equal(
            [("1", ErrorCode.None), ("2", ErrorCode.InvalidRequest)],
            first.Send(mixed, 1).Responses.Select(answer => (answer.ResourceName, answer.ErrorCode)));
    }

    private static ErrorCode Replace(TestClient client, string broker, string threads)
    {
        var request = new AlterConfigsRequest();
        var resource = request.Resources.Add();
        (resource.ResourceType, resource.ResourceName) = (BrokerType, broker);
        var config = resource.Configs.Add();
        (config.Name, config.Value) = ("num.io.threads", threads);
        return Assert.Single(client.Send(request, 2).Responses).ErrorCode;
    }
}
