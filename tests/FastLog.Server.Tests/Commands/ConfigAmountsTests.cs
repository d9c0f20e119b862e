using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Teams;

namespace FastLog.Server.Tests.Commands;

public sealed class ConfigAmountsTests(CommandBroker broker) : IClassFixture<CommandBroker>
{
    [Theory]
    [InlineData("retention.ms", "7d", "604800000")]
    [InlineData("retention.ms", " 30 d ", "2592000000")]
    [InlineData("retention.ms", "2 weeks", "1209600000")]
    [InlineData("retention.ms", "1h 30min", "5400000")]
    [InlineData("retention.ms", "1.1\u00a0h", "3960000")]
    [InlineData("retention.ms", "500 ms", "500")]
    [InlineData("retention.ms", "1h30m", "5400000")]
    [InlineData("retention.ms", "0.125 s", "125")]
    [InlineData("log.retention.hours", "7d", "168")]
    [InlineData("consumer.session.timeout.ms", "45 s", "45000")]
    [InlineData("retention.bytes", "1.5 GiB", "1610612736")]
    [InlineData("retention.bytes", "1.1 KiB", "1126")]
    [InlineData("segment.bytes", "500MB", "500000000")]
    [InlineData("leader.replication.throttled.rate", "1.5 MB/s", "1500000")]
    [InlineData("producer_byte_rate", "1 MiB/s", "1048576")]
    [InlineData("retention.ms", "-1", "-1")]
    [InlineData("retention.ms", "9223372036854775807", "9223372036854775807")]
    [InlineData("retention.ms", "soon", "soon")]
    [InlineData("flush.messages", "7d", "7d")]
    [InlineData("my.plugin.timeout.ms", "7d", "7d")]
    public void What_people_type_becomes_the_number_of_the_key(string key, string typed, string sent) =>
        Assert.Equal(sent, ConfigAmounts.ToNumber(key, typed));

    [Theory]
    [InlineData("retention.ms", "1M", "a time such as")]
    [InlineData("retention.ms", "6 months", "a time such as")]
    [InlineData("retention.ms", "6m", "two meanings")]
    [InlineData("retention.ms", "6m15d", "two meanings")]
    [InlineData("retention.ms", "3.600 s", "two meanings")]
    [InlineData("retention.bytes", "1.500 MB", "two meanings")]
    [InlineData("retention.ms", "1,5 d", "a time such as")]
    [InlineData("retention.ms", "1 GiB", "a time such as")]
    [InlineData("retention.ms", "0.5 ms", "whole number of milliseconds")]
    [InlineData("retention.ms", "999999999999999 w", "more than the key can hold")]
    [InlineData("log.retention.hours", "90 min", "whole number of hours")]
    [InlineData("retention.bytes", "1G", "a size such as")]
    [InlineData("retention.bytes", "1 MB/s", "a size such as")]
    [InlineData("retention.bytes", "0.4 B", "a size such as")]
    [InlineData("retention.bytes", "999999 PiB", "a size such as")]
    [InlineData("segment.bytes", "2 GiB", "2147483647 bytes")]
    public void An_amount_that_is_unclear_or_does_not_fit_is_refused(string key, string typed, string reason)
    {
        var refusal = Assert.Throws<FormatException>(() => ConfigAmounts.ToNumber(key, typed));

        Assert.StartsWith($"{key}: '{typed}' ", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    // The first two are as 0.9.0 has stored them.
    [Theory]
    [InlineData("retention.ms=5400000 (was 500000)", "retention.ms=1.5 h (was 500 s)")]
    [InlineData("retention.bytes deleted (was 1073741824)", "retention.bytes deleted (was 1 GiB)")]
    [InlineData(
        "retention.ms=-1 (was 2592000000, from all brokers, or 60000, from broker 2000)",
        "retention.ms=-1 (was 30 d, from all brokers, or 1 min, from broker 2000)")]
    [InlineData("producer_byte_rate=50000000 for client-id 1024", "producer_byte_rate=50 MB/s for client-id 1024")]
    [InlineData("max.message.bytes=1048588", "max.message.bytes=1048588")]
    [InlineData("flush.messages=60000", "flush.messages=60000")]
    [InlineData("partition 0: from 60000 to 1000", "partition 0: from 60000 to 1000")]
    public void The_history_has_units_where_they_are_exact(string stored, string shown)
    {
        Assert.Equal(shown, ConfigAmounts.ShowInDetail(stored));
        Assert.Equal(stored, ConfigAmounts.AsInDetail(shown));
    }

    [Fact]
    public void A_team_file_may_have_units()
    {
        var file = Read("""
            topics: [{ name: a, configs: { retention.ms: 7d, retention.bytes: 1 GiB } }]
            quotas: [{ user: ann, limits: { producer_byte_rate: 1 MiB/s } }]
            """);

        Assert.Equal(["604800000", "1073741824"], file.Topics[0].Configs.Values);
        Assert.Equal(1 << 20, file.Quotas[0].Limits["producer_byte_rate"]);
        var refusal = Assert.Throws<FormatException>(() => Read("\ntopics: [{name: a, configs: {retention.ms: 1M}}]"));
        Assert.StartsWith("line 2: retention.ms: '1M'", refusal.Message, StringComparison.Ordinal);

        static TeamFile Read(string text) => TeamFileReader.Read(YamlValue.Parse(text));
    }

    [Theory]
    [InlineData("alter", "retention.ms=30 d")]
    [InlineData("alter", "retention.ms=6 months")]
    [InlineData("alter", "retention.ms=24 hrs")]
    [InlineData("alter", "retention.ms=1d 12h")]
    [InlineData("alter", "retention.bytes=5 GiB")]
    [InlineData("create", "retention.ms=2 weeks")]
    public async Task A_unit_without_quotes_is_not_taken_for_a_further_topic(string verb, string words)
    {
        var topic = $"unquoted-{words.Split(' ')[1]}";
        if (verb == "alter")
        {
            await broker.Admin.CreateTopicAsync(new(topic, 1));
        }

        var (exitCode, _, said) = await broker.Shell.RunAsync($"fastlog topic {verb} {topic} --config {words}");

        Assert.NotEqual(0, exitCode);
        Assert.Contains($"write {words.Replace(" ", "")}", said, StringComparison.Ordinal);
        Assert.Equal(
            verb == "alter" ? 1 : 0, (await broker.Admin.ListChangesAsync(new() { Resource = topic })).Count);
    }

    [Fact]
    public async Task Commands_take_units_store_numbers_and_say_what_was_inherited()
    {
        var shell = broker.Shell;
        await shell.SucceedAsync("fastlog config set log.retention.ms=30d --brokers");
        await shell.SucceedAsync("fastlog topic create t --config retention.bytes=1.5GiB");
        Assert.Contains(
            "nothing to delete: retention.ms is not set at run time for topic t",
            await shell.SucceedAsync("fastlog config delete retention.ms --topic t"),
            StringComparison.Ordinal);
        Assert.Equal(
            "set retention.ms=3600000 of topic t\ndelete retention.bytes of topic t\n",
            await shell.SucceedAsync("fastlog topic alter t --config retention.ms=1h --delete-config retention.bytes"));

        var history = await shell.SucceedAsync("fastlog history --topic t");
        Assert.Contains("retention.bytes=1.5 GiB", history, StringComparison.Ordinal);
        Assert.Contains("retention.ms=1 h (was 30 d, from all brokers)", history, StringComparison.Ordinal);
        Assert.Contains(
            "retention.ms=3600000 (was 2592000000, from all brokers)",
            (await broker.Admin.ListChangesAsync(new() { Resource = "t" }))[0].Details);

        // Kafka's protocol takes only numbers.
        await Assert.ThrowsAsync<KafkaException>(() => broker.Admin.IncrementalAlterConfigsAsync(
            ConfigResourceType.Topic, "t", [new("retention.ms", ConfigChangeKind.Set, "7d")]));
    }
}
