using FastLog.Client.Properties;
using FastLog.Client.Tests.Fakes;
using FastLog.Client.Tests.Groups;
using FastLog.Client.Tests.Properties;
using FastLog.Records;

namespace FastLog.Client.Tests.Consuming;

/// <summary>auto.offset.reset=by_duration (KIP-1106).</summary>
public sealed class ResetByDurationTests
{
    private static readonly TopicAndPartition First = new("t", 0);

    [Theory]
    [InlineData("PT1H", 3_600)]
    [InlineData("p2dt3m", 172_980)]
    [InlineData("+PT1,5S", 1.5)]
    [InlineData("P1DT-1H", 82_800)]
    [InlineData("-PT-1.S", 1)]
    [InlineData("PT0S", 0)]
    public void Java_s_spellings_are_read(string text, double seconds)
    {
        var options = OptionsOf(text);

        Assert.Equal(
            (OffsetReset.ByDuration, seconds), (options.OffsetReset, options.OffsetResetDuration.TotalSeconds));
    }

    [Theory]
    [InlineData("")]
    [InlineData("P")]
    [InlineData("P1DT")]
    [InlineData("P1M")]
    [InlineData("-PT1H")]
    [InlineData("PT1.5H")]
    [InlineData("1h")]
    public void Others_are_refused_with_an_example(string text) =>
        Assert.Contains("by_duration:PT1H", Assert.Throws<FormatException>(() => OptionsOf(text)).Message);

    [Theory]
    [InlineData("PT90M", false, 2)]
    [InlineData("PT90M", true, 2)]
    [InlineData("PT1M", false, 3)]
    [InlineData("P99999999999D", false, 0)]
    public async Task Reading_starts_at_the_first_record_that_is_young_enough(string text, bool isLost, long expected)
    {
        await using var cluster = new FakeCluster();
        var partition = cluster.Create("t")[0];
        using var builder = new RecordBatchBuilder();
        builder.Begin();
        for (var hours = 3; hours > 0; hours--)
        {
            builder.TryAppend(DateTimeOffset.UtcNow.AddHours(-hours).ToUnixTimeMilliseconds(), "k"u8, "v"u8);
        }

        partition.AppendUnchecked(builder.Build().ToArray());
        cluster.Group("g").Offsets[First] = new OffsetAndMetadata(isLost ? 99 : -1);
        await using var consumer = new Consumer(GroupConsumerTests.Options(cluster) with
        {
            OffsetReset = OffsetReset.ByDuration,
            OffsetResetDuration = OptionsOf(text).OffsetResetDuration,
        });

        consumer.AssignAtCommitted(First);

        await Wait.UntilAsync(() => consumer.Position(First) is not (null or 99));
        Assert.Equal(expected, consumer.Position(First));
    }

    private static ConsumerOptions OptionsOf(string duration) =>
        KafkaProperties.ToConsumerOptions(KafkaPropertiesTests.Of($"auto.offset.reset=by_duration:{duration}"));
}
