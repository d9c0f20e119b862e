using FastLog.Broker.Tests.Harness;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Records;
using static FastLog.Broker.Tests.Shares.Worker;

namespace FastLog.Broker.Tests.Shares;

public sealed class DeadLetterTests : QueueTests
{
    [Fact]
    public async Task Dead_letters_wait_for_their_topic_across_a_restart_and_say_why()
    {
        Configure(GroupConfig.DeadLetterTopicKey, "dead");
        Configure("share.delivery.count.limit", "2");
        RecordHeader[] own = [new("h"u8.ToArray()), new("fastlog.dead.letter.reason"u8.ToArray())];
        Client.Produce("jobs", TestBatch.Build(b => b.TryAppend(TestBatch.NowMs, "k"u8, false, "a"u8, false, own)));
        Client.Produce("jobs", TestBatch.Packed(CompressionType.Gzip, "b", "c"));
        var worker = NewWorker();
        worker.Fetch();
        worker.Say(0, Reject, Accept, Release);
        Assert.Equal("c2", worker.Fetch());
        worker.Say(2, Release);
        Assert.Equal("0+2", Client.Progress("g"));

        await RestartAsync();
        Client.CreateTopic("dead");
        Assert.Equal("", Show(NewWorker().Poll()));
        Wait.Until(() => Client.Progress("g") == "3+0");

        Assert.Equal(
            [
                "k a h=null;~reason=rejected;~delivery.count=1;~group=g;~topic=jobs;~partition=0;~offset=0;",
                " c ~reason=delivery-limit;~delivery.count=2;~group=g;~topic=jobs;~partition=0;~offset=2;",
            ],
            Letters().Select(letter =>
                $"{letter.Key} {letter.Value} {string.Join('~', letter.Headers.Split("fastlog.dead.letter."))}"));
    }

    [Fact]
    public void A_letter_that_its_headers_make_too_large_is_compressed()
    {
        Client.CreateTopic("dead", 1, ("max.message.bytes", "1100"));
        Configure(GroupConfig.DeadLetterTopicKey, "dead");
        Client.Produce("jobs", TestBatch.Sized(1000));
        RejectFirst();
        Wait.Until(() => Client.Progress("g") == "1+0");
        Assert.Equal(1000, Assert.Single(Letters()).Value!.Length);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("jobs")]
    public void Letters_are_archived_when_their_topic_is_unset_or_is_their_own(string? topic)
    {
        Configure(GroupConfig.DeadLetterTopicKey, "missing");
        Produce("a");
        RejectFirst();
        Configure(GroupConfig.DeadLetterTopicKey, topic);
        Wait.Until(() => Client.Progress("g") == "1+0");
        Assert.Equal(1, Client.EndOffset("jobs"));
    }

    [Theory]
    [InlineData("__consumer_offsets")]
    [InlineData("no topic")]
    public void Only_a_topic_of_users_takes_dead_letters(string topic) => Assert.Equal(
        ErrorCode.InvalidConfig,
        Client.Configure(ShareRequests.GroupResource, "g", (GroupConfig.DeadLetterTopicKey, topic)).ErrorCode);

    [Fact]
    public void The_metrics_show_what_became_of_records()
    {
        using var look = new Look(Broker.Server.AttachMetrics());
        Configure(GroupConfig.DeadLetterTopicKey, "dead");
        Client.Produce("jobs", TestBatch.At(TestBatch.NowMs - 3_600_000, "a", "b", "c", "d", "e"));
        var worker = NewWorker();
        worker.Fetch(4);
        worker.Say(0, Accept, Reject, Release);
        worker.Fetch(1);
        Assert.Equal(1, Now("dead.letters.waiting"));
        Client.CreateTopic("dead");
        Wait.Until(() => Now("dead.letters") == 1);

        string[] names = ["delivered", "redelivered", "accepted", "archived", "records.in.flight", "lag"];
        Assert.Equal([5, 1, 1, 1, 2, 3], names.Select(Now));
        Assert.InRange(Now("oldest.unacknowledged.age"), 3500, 4500);
        Assert.Equal(1, look.Now("fastlog.groups{type=share,state=Stable}"));

        double Now(string name) => look.Now($"fastlog.share.{name}{{group=g,topic=jobs,partition=0}}");
    }

    private void RejectFirst()
    {
        var worker = NewWorker();
        worker.Fetch();
        worker.Say(0, Reject);
    }

    private List<FetchedRecord> Letters() => FetchedRecord.AllOf(Client.FetchOne("dead", 0).Records);
}
