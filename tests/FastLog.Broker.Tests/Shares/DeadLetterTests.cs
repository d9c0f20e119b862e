using FastLog.Broker.Tests.Harness;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Records;
using static FastLog.Broker.Tests.Shares.Worker;

namespace FastLog.Broker.Tests.Shares;

[Trait("Speed", "Slow")]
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

    [Fact]
    public void A_letter_that_the_topic_refuses_waits_and_lets_others_pass()
    {
        Client.CreateTopic("dead", 1, ("max.message.bytes", "1100"));
        Configure(GroupConfig.DeadLetterTopicKey, "dead");
        Produce(new Random(1).GetHexString(5000), "small");
        var worker = NewWorker();
        worker.Fetch();
        worker.Say(0, Reject, Reject);
        Wait.Until(() => Client.Progress("g") == "0+1");
        Assert.Equal("small", Assert.Single(Letters()).Value);
        Client.Configure(2, "dead", ("max.message.bytes", null));
        Wait.Until(() => Client.Progress("g") == "2+0");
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

    [Theory]
    [InlineData("true", "a")]
    [InlineData("false", null)]
    public void Kafkas_keys_create_the_topic_and_give_Kafkas_letters(string copies, string? value)
    {
        Client.SetShareVersion(2);
        Client.Configure(4, "", ("errors.deadletterqueue.auto.create.topics.enable", "true"));
        Configure(DeadLetterQueue.TopicKey, "dlq.jobs");
        Configure("errors.deadletterqueue.copy.record.enable", copies);
        Produce("a");
        RejectFirst();
        Wait.Until(() => Client.Progress("g") == "1+0");

        var letter = Assert.Single(Letters("dlq.jobs"));
        Assert.Equal(value, letter.Value);
        Assert.Equal(
            "~topic=jobs;~partition=0;~offset=0;~group=g;~delivery.count=1;~message=Offset rejected by client.;",
            string.Join('~', letter.Headers.Split("__dlq.errors.")));
    }

    [Theory]
    [InlineData("dead", "true")]
    [InlineData("dlq.closed", "false")]
    public async Task Under_Kafkas_key_letters_wait_for_a_topic_that_is_meant_for_them(string topic, string isEnabled)
    {
        Client.CreateTopic(topic, 1, (DeadLetterQueue.EnableKey, isEnabled));
        Client.CreateTopic("dlq.open", 1, (DeadLetterQueue.EnableKey, "true"));
        Configure(DeadLetterQueue.TopicKey, topic);
        Produce("a");
        RejectFirst();
        await RestartAsync();

        Configure(DeadLetterQueue.TopicKey, "dlq.open");
        Assert.Equal("", Show(NewWorker().Poll()));

        Wait.Until(() => Client.Progress("g") == "1+0");
        Assert.Equal((0, 1), (Client.EndOffset(topic), Client.EndOffset("dlq.open")));
    }

    private void RejectFirst()
    {
        var worker = NewWorker();
        worker.Fetch();
        worker.Say(0, Reject);
    }

    private List<FetchedRecord> Letters(string topic = "dead") =>
        FetchedRecord.AllOf(Client.FetchOne(topic, 0).Records);
}
