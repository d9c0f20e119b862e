using FastLog.Configs;
using FastLog.Server.Commands.Restore;

namespace FastLog.Server.Tests.Commands.Restore;

public sealed class RestorableConfigsTests
{
    [Fact]
    public void A_topic_comes_back_without_what_is_refused_and_keeps_its_records()
    {
        var (values, notes) = RestorableConfigs.Of(
            TopicConfigDefinitions.Catalog.Find,
            [
                new("message.format.version", "2.8"), new("retention.ms", "a year"), new("segment.ms", "5\u00a0"),
                new("min.cleanable.dirty.ratio", "0.5f"),
            ]);

        Assert.Equal(
            ["min.cleanable.dirty.ratio=0.5f", "retention.ms=-1", "segment.ms=5"],
            values.Select(pair => $"{pair.Key}={pair.Value}").Order(StringComparer.Ordinal));
        Assert.Collection(
            notes,
            note => Assert.StartsWith("does not get message.format.version: ", note, StringComparison.Ordinal),
            note => Assert.EndsWith("so retention by time is stopped", note, StringComparison.Ordinal));
    }

    [Fact]
    public void A_broker_gets_the_safe_value_under_its_own_key()
    {
        var (values, _) = RestorableConfigs.Of(BrokerConfigDefinitions.Find, [new("log.retention.bytes", "1G")]);

        Assert.Equal(KeyValuePair.Create("log.retention.bytes", "-1"), Assert.Single(values));
    }
}
