using FastLog.Metadata.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;

namespace FastLog.Metadata.Tests.Control;

public sealed class SchemaValidationTests
{
    private const string Key = "confluent.value.schema.validation";

    private readonly TestCluster _cluster = new(ControllerOptions.From(LiveBrokerConfig.Defaults), brokers: 2);

    [Fact]
    public void It_is_turned_on_only_when_every_broker_would_validate()
    {
        var asking = new NewTopic { Name = "asking", Configs = [new(Key, "true")] };
        _cluster.Create(new NewTopic { Name = "t" });
        Upgrade(1);

        Assert.Equal(ErrorCode.InvalidConfig, _cluster.Create(asking).Error);
        Assert.StartsWith("Broker 2 cannot validate", Set(Key, "true").Message);
        Assert.Equal(ErrorCode.None, Set(Key, "false").Error);

        Upgrade(2);
        Assert.Equal(ErrorCode.None, _cluster.Create(asking).Error);
        Assert.Equal(ErrorCode.None, Set(Key, "true").Error);

        // An older broker that joins later does not lock the topic's other keys.
        _cluster.StartBroker(3);
        Assert.Equal(ErrorCode.None, Set("retention.ms", "1").Error);
    }

    private void Upgrade(int id) => _cluster.Register(
        TestCluster.Registration(id) with { Features = [.. FeatureLevels.Supported, FeatureLevels.Schemas] });

    private ConfigAlterationResult Set(string name, string value) => _cluster.Alter(new ConfigAlteration(
        new ConfigResource(ConfigResourceType.Topic, "t"), [new(name, ConfigOperationKind.Set, value)]));
}
