using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Handlers;

/// <summary>AlterClientQuotas and DescribeClientQuotas.</summary>
public sealed class ClientQuotasHandlerTests
{
    [Fact]
    public async Task Quotas_are_told_as_they_were_set_and_outlive_a_restart()
    {
        await using var broker = await TestBroker.StartAsync();
        using (var client = broker.Connect())
        {
            client.SetQuota("producer_byte_rate", 1e9, ("user", "ann"));
            client.SetQuota("consumer_byte_rate", 2e9, ("user", "ann"));
            client.SetQuota("consumer_byte_rate", 3e9, ("client-id", "app"), ("user", "ann"));
            client.SetQuota("consumer_byte_rate", 4e9, ("user", null));
            client.SetQuota("connection_creation_rate", 5000, ("ip", null));
            client.SetQuota("request_percentage", 12.5, ("client-id", "gone"));
            client.SetQuota("request_percentage", null, ("client-id", "gone"));
        }

        await broker.RestartAsync();
        using var again = broker.Connect();
        Assert.Equal(
            [
                "ip=: connection_creation_rate=5000",
                "user=: consumer_byte_rate=4000000000",
                "user=ann, client-id=app: consumer_byte_rate=3000000000",
                "user=ann: consumer_byte_rate=2000000000, producer_byte_rate=1000000000",
            ],
            Texts(again.DescribeQuotas(isStrict: false)));
        Assert.Equal(3, again.DescribeQuotas(false, ("user", 2, null)).Entries!.Count);
        Assert.Equal(2, again.DescribeQuotas(true, ("user", 2, null)).Entries!.Count);
        Assert.Equal(["user=: consumer_byte_rate=4000000000"], Texts(again.DescribeQuotas(false, ("user", 1, null))));
        Assert.Equal(
            ["user=ann, client-id=app: consumer_byte_rate=3000000000"],
            Texts(again.DescribeQuotas(false, ("user", 0, "ann"), ("client-id", 2, null))));
        Assert.Empty(again.DescribeQuotas(true).Entries!);
    }

    [Fact]
    public async Task What_makes_no_sense_is_refused_and_changes_nothing()
    {
        await using var broker = await TestBroker.StartAsync();
        using var client = broker.Connect();
        Assert.All(
            [
                client.SetQuota("producer_byte_rate", 5),
                client.SetQuota("producer_byte_rate", 5, ("user", "")),
                client.SetQuota("producer_byte_rate", 5, ("group", "g")),
                client.SetQuota("producer_byte_rate", 5, ("ip", "10.0.0.1")),
                client.SetQuota("producer_byte_rate", 0, ("user", "ann")),
                client.SetQuota("producer_byte_rate", 1.5, ("user", "ann")),
                client.SetQuota("connection_creation_rate", 5, ("user", "ann")),
                client.SetQuota("connection_creation_rate", 5, ("ip", "10.0.0.999")),
                client.SetQuota("nonsense", 5, ("user", "ann")),
            ],
            refused =>
            {
                Assert.Equal(ErrorCode.InvalidRequest, refused.ErrorCode);
                Assert.NotNull(refused.ErrorMessage);
            });
        Assert.Empty(client.DescribeQuotas(isStrict: false).Entries!);

        Assert.Equal(ErrorCode.InvalidRequest, client.DescribeQuotas(false, ("", 2, null)).ErrorCode);
        Assert.Equal(ErrorCode.UnsupportedVersion, client.DescribeQuotas(false, ("group", 2, null)).ErrorCode);
        Assert.Equal(ErrorCode.InvalidRequest, client.DescribeQuotas(false, ("user", 0, null)).ErrorCode);
        Assert.Equal(ErrorCode.InvalidRequest, client.DescribeQuotas(false, ("user", 9, null)).ErrorCode);
        Assert.Equal(
            ErrorCode.InvalidRequest, client.DescribeQuotas(false, ("user", 2, null), ("user", 1, null)).ErrorCode);
        Assert.Equal(
            ErrorCode.InvalidRequest, client.DescribeQuotas(false, ("user", 2, null), ("ip", 2, null)).ErrorCode);
    }

    private static IEnumerable<string> Texts(DescribeClientQuotasResponse response) => response.Entries!
        .Select(entry =>
            string.Join(", ", entry.Entity.Select(part => $"{part.EntityType}={part.EntityName}")) + ": "
            + string.Join(
                ", ", entry.Values.Select(value => $"{value.Key}={value.Value:0.##}").Order(StringComparer.Ordinal)))
        .Order(StringComparer.Ordinal);
}
