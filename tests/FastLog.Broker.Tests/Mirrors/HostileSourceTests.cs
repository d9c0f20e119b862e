using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Mirrors;

[Trait("Speed", "Slow")]
public sealed class HostileSourceTests : AwkwardSource
{
    [Fact]
    public async Task An_answer_with_more_entries_than_were_asked_for_is_refused()
    {
        OnFetch((_, answer) => answer.Responses.AddRange(Enumerable.Repeat(answer.Responses[0], 5_000)));
        await StartAsync("mirror.fetch.max.bytes=4096");
        Client.Mirror(Source.Address);

        await UntilProblemAsync("more entries");
        Source.Change = null;
        await Client.CopiedAsync(3);
    }

    [Fact]
    public async Task An_answer_that_is_larger_than_a_request_is_not_read()
    {
        OnFetch((_, answer) => PartitionOf(answer).Records = new(new byte[2 << 20]));
        await StartAsync("mirror.fetch.max.bytes=4096", "socket.request.max.bytes=2000000");
        Client.Mirror(Source.Address);

        await UntilProblemAsync("bytes long");
    }

    [Fact]
    public async Task Brokers_that_are_listed_twice_or_without_a_valid_port_do_not_stop_the_copy()
    {
        Source.Change = (_, answer) => (answer as MetadataResponse)?.Brokers.AddRange(
            [new() { NodeId = 0, Host = "127.0.0.1", Port = Source.Port }, new() { NodeId = 1, Port = -1 }]);
        await StartAsync();
        Client.Mirror(Source.Address);
        await Client.CopiedAsync(3);

        Source.Restart(() => Source.Append(TestBatch.Of("d")));

        await Client.CopiedAsync(4);
    }

    [Fact]
    public async Task Batches_that_are_too_far_apart_for_one_segment_are_copied_one_after_the_other()
    {
        Source.Append(TestBatch.Of("d"), offset: 1L << 32);
        await StartAsync();
        Client.Mirror(Source.Address);

        await Client.CopiedAsync((1L << 32) + 1);
        Assert.Equal(["d"], Client.ReadCommitted("t", 1L << 32));
    }

    [Fact]
    public async Task A_batch_at_an_offset_that_would_overflow_is_not_stored()
    {
        Source.Append(TestBatch.Of("d"), offset: long.MaxValue - 1);
        await StartAsync("replica.socket.timeout.ms=2000");
        Client.Mirror(Source.Address);

        await UntilProblemAsync("does not advance");
        Assert.Equal(3, (await Client.SwitchAsync()).SwitchOffset);
    }

    [Fact]
    public async Task A_start_at_an_offset_that_would_overflow_is_not_followed()
    {
        Source.Start = long.MaxValue;
        await StartAsync();
        Client.Mirror(Source.Address);

        await UntilProblemAsync("no log can reach");
    }

    [Fact]
    public async Task Stored_secrets_are_not_sent_to_a_new_address()
    {
        using var other = Filled();
        var requestsCount = 0;
        other.Change = (_, _) => requestsCount++;
        await StartAsync();
        var properties = MirrorRequests.Entries("ssl.key.password=secret");
        Client.Alter(MirrorAction.Create, new() { BootstrapServers = Source.Address, Properties = properties });

        var refusal = Client.TryAlter(
            MirrorAction.Update, new() { BootstrapServers = $"{other.Address},{Source.Address}", ValidateOnly = true });

        Assert.Contains("--source-config", refusal.ErrorMessage);
        Assert.Equal(0, requestsCount);
        Client.Alter(MirrorAction.Update, new() { BootstrapServers = Source.Address });
        Client.Alter(MirrorAction.Update, new() { BootstrapServers = other.Address, Properties = properties });
    }

    [Fact]
    public async Task A_copy_gets_no_more_partitions_than_its_source_has_until_it_is_switched()
    {
        await StartAsync();
        Client.CreateTopic("own");
        Client.Mirror(Source.Address);
        await Client.CopiedAsync(3);

        var results = Grow(2, "t", "own");
        Assert.Equal((ErrorCode.PolicyViolation, ErrorCode.None), (results["t"].ErrorCode, results["own"].ErrorCode));
        Assert.Contains("the source has 1 partition", results["t"].ErrorMessage);
        Source.Change = (_, answer) =>
            (answer as MetadataResponse)?.Topics[0].Partitions.Add(new() { PartitionIndex = 1, LeaderId = -1 });
        Assert.Equal(ErrorCode.None, Grow(2, "t")["t"].ErrorCode);
        Source.Closes = _ => true;
        Assert.Contains("does not answer", Grow(3, "t")["t"].ErrorMessage);
        await Client.SwitchAsync();
        Assert.Equal(ErrorCode.None, Grow(3, "t")["t"].ErrorCode);

        Dictionary<string, CreatePartitionsResponse.CreatePartitionsTopicResult> Grow(int count, params string[] names)
        {
            var request = new CreatePartitionsRequest { TimeoutMs = 30_000 };
            Array.ForEach(names, name => request.Topics.Add(new() { Name = name, Count = count, Assignments = null }));
            return Client.Send(request, 3).Results.ToDictionary(result => result.Name);
        }
    }
}
