using FastLog.Client.Tests.Fakes;
using FastLog.Protocol;

namespace FastLog.Client.Tests.Producing;

public class ProducerIdTests
{
    [Theory]
    [InlineData(ErrorCode.CoordinatorLoadInProgress, ErrorCode.RequestTimedOut)]
    [InlineData(ErrorCode.ClusterAuthorizationFailed, ErrorCode.ClusterAuthorizationFailed)]
    public async Task A_producer_that_got_no_id_goes_on_when_it_gets_one(ErrorCode answer, ErrorCode reported)
    {
        await using var cluster = new FakeCluster { ProducerIdError = answer };
        var partition = cluster.Create("t")[0];
        await using var producer = new Producer(
            ProducerTests.Options(cluster) with { RequestTimeoutMs = 1500, DeliveryTimeoutMs = 2000 });

        var failure = await Assert.ThrowsAsync<KafkaException>(() => ProduceAsync("lost"u8.ToArray()));
        cluster.ProducerIdError = ErrorCode.None;
        await ProduceAsync("stored"u8.ToArray());

        Assert.Equal(reported, failure.ErrorCode);
        Assert.Contains(answer.Name(), failure.Message, StringComparison.Ordinal);
        Assert.Equal(["stored"], partition.Values());

        Task ProduceAsync(byte[] value) => producer.ProduceAsync("t", new ProducerRecord { Value = value });
    }
}
