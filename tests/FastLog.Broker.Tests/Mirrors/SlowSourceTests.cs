using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Mirrors;

[Trait("Speed", "Slow")]
public sealed class SlowSourceTests : AwkwardSource
{
    [Theory]
    [InlineData(100)]
    [InlineData(3_000)]
    public async Task A_source_that_gives_up_its_object_store_after_the_wait_gets_a_longer_one(int storeMs)
    {
        OnFetch((request, answer) =>
        {
            if (request.MaxWaitMs < storeMs)
            {
                PartitionOf(answer).Records = new(Array.Empty<byte>());
            }
        });
        await StartAsync();
        Client.Mirror(Source.Address);

        await Client.CopiedAsync(3);
    }

    [Theory]
    [InlineData(10_000_000)]
    [InlineData(20_000)]
    public async Task A_fetch_that_exceeds_the_whole_window_of_a_quota_is_made_smaller(int windowBytes)
    {
        OnFetch((request, answer) => Throttle(answer, request.MaxBytes > windowBytes));
        await StartAsync();
        Client.Mirror(Source.Address);

        await Client.CopiedAsync(3);
    }

    [Fact]
    public async Task A_quota_that_lets_nothing_through_is_named()
    {
        OnFetch((_, answer) => Throttle(answer, isOver: true));
        await StartAsync("replica.socket.timeout.ms=2000");
        Client.Mirror(Source.Address);

        await UntilProblemAsync("quota");
    }

    [Fact]
    public async Task A_source_that_closes_the_connection_on_a_new_ApiVersions_is_mirrored()
    {
        Source.Closes = header => header is { ApiKey: (short)ApiKey.ApiVersions, ApiVersion: > 2 };
        await StartAsync();
        Client.Mirror(Source.Address);

        await Client.CopiedAsync(3);
    }

    [Fact]
    public async Task A_hung_leader_is_left_for_its_successor_long_before_its_requests_time_out()
    {
        using var successor = new OldKafka();
        successor.Batches.AddRange(Source.Batches);
        var leaderId = 0;
        Source.Change = successor.Change = (_, answer) =>
        {
            if (answer is MetadataResponse listing)
            {
                listing.Brokers.Clear();
                listing.Brokers.Add(new() { NodeId = 0, Host = "127.0.0.1", Port = Source.Port });
                listing.Brokers.Add(new() { NodeId = 1, Host = "127.0.0.1", Port = successor.Port });
                listing.Topics[0].Partitions[0].LeaderId = leaderId;
            }
        };
        await StartAsync("replica.socket.timeout.ms=600000");
        Client.Mirror(Source.Address);
        await Client.CopiedAsync(3);

        Source.IsSilent = true;
        await Wait.UntilAsync(() => Source.UnansweredCount > 1);
        successor.Append(TestBatch.Of("d"));
        leaderId = 1;

        await Client.CopiedAsync(4);
    }

    private static void Throttle(FetchResponse answer, bool isOver)
    {
        if (isOver)
        {
            answer.Responses.Clear();
            answer.ThrottleTimeMs = 10;
        }
    }
}
