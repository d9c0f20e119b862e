using FastLog.Broker.Tests.Harness;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using static FastLog.Broker.Tests.Shares.Worker;

namespace FastLog.Broker.Tests.Shares;

[Trait("Speed", "Slow")]
public sealed class ShareFetchTests : QueueTests
{
    [Theory]
    [InlineData(CompressionType.None)]
    [InlineData(CompressionType.Zstd)]
    public void Workers_are_sent_only_their_records_of_a_batch(CompressionType compression)
    {
        Client.Produce("jobs", TestBatch.Packed(compression, "a", "b", "c", "d"));
        Produce("e");
        var (one, other) = (NewWorker(), NewWorker());
        Assert.Equal("a1", one.Fetch(1));
        Assert.Equal("b1 c1", other.Fetch(2));
        Assert.Equal("d1 e1", one.Fetch());
        Assert.Equal(ErrorCode.InvalidRecordState, one.TrySay(1, Accept));
    }

    [Fact]
    public async Task Acknowledgements_and_delivery_counts_outlast_a_restart()
    {
        Produce("a", "b", "c", "d", "e");
        var worker = NewWorker();
        worker.Fetch();
        worker.Say(0, Accept, Release, Renew, Reject, Accept);
        Assert.Equal("1+2", Client.Progress("g"));
        await RestartAsync();
        Assert.Equal("b2 c1", NewWorker().Fetch());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_acknowledgement_is_not_answered_before_the_disk_has_it(bool isOnFetch)
    {
        Produce("a");
        var worker = NewWorker();
        worker.Fetch();
        var (syncing, synced) = (new ManualResetEventSlim(), new ManualResetEventSlim());
        Disk.Fault = (call, _) =>
        {
            if (call == "fdatasync")
            {
                syncing.Set();
                synced.Wait(Wait.Limit);
            }

            return 0;
        };
        IRequest request = isOnFetch ? AcceptingFirst(worker.FetchRequest()) : worker.AcknowledgeRequest(0, Accept);
        worker.Client.SendOnly(worker.Client.Frame(request, 2));
        Assert.True(syncing.Wait(Wait.Limit));
        Client.EndOffset("jobs");
        Assert.False(worker.Client.HasResponse);
        synced.Set();
        worker.Client.Receive();
        Assert.Equal("1+0", Client.Progress("g"));
    }

    [Fact]
    public void One_produce_reaches_all_workers_that_wait()
    {
        var workers = Enumerable.Range(0, 4).Select(_ => NewWorker()).ToList();
        workers.ForEach(worker => worker.Poll());
        workers.ForEach(worker => worker.BeginFetch(1));
        Produce("a", "b", "c", "d");
        Assert.Equal(["a1", "b1", "c1", "d1"], workers.Select(worker => worker.EndFetch()).Order().ToList());
    }

    [Fact]
    public void Records_come_back_when_a_session_a_connection_or_a_lock_ends()
    {
        Configure("share.record.lock.duration.ms", "60000");
        Produce("a", "b");
        var (closing, dying, hanging) = (NewWorker(), NewWorker(), NewWorker());
        closing.Fetch();
        closing.BeginFetch();
        closing.Epoch = -1;
        closing.Client.SendOnly(closing.Client.Frame(closing.AcknowledgeRequest(0, Accept), 2));
        Assert.Equal("", closing.EndFetch());
        Assert.Equal("b1", dying.Fetch());
        dying.BeginFetch();
        Configure("share.record.lock.duration.ms", "1000");
        dying.Dispose();
        Assert.Equal("b2", hanging.Fetch());
        Assert.Equal("b3", NewWorker().Fetch());
        Assert.Equal(ErrorCode.InvalidRecordState, hanging.TrySay(1, Accept));
        Assert.Equal(1000, hanging.Poll().AcquisitionLockTimeoutMs);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Sessions_that_are_closed_in_order_use_up_no_tries(bool isOnFetch)
    {
        Produce("a");
        for (var i = 0; i < 7; i++)
        {
            var worker = NewWorker();
            Assert.Equal("a1", worker.Fetch());
            var closing = worker.AcknowledgeRequest(0, Accept);
            closing.Topics.Clear();
            (closing.ShareSessionEpoch, worker.Epoch) = (-1, -1);
            worker.Client.SendOnly(worker.Client.Frame(isOnFetch ? worker.FetchRequest() : (IRequest)closing, 2));
            worker.Client.Receive();
        }
    }

    [Fact]
    public void A_group_can_forbid_renewing()
    {
        Configure("share.renew.acknowledge.enable", "false");
        Produce("a");
        var worker = NewWorker();
        worker.Fetch();
        Assert.Equal(ErrorCode.InvalidRecordState, worker.TrySay(0, Renew));
        worker.Say(0, Accept);
    }

    [Fact]
    public void From_share_version_1_on_a_closed_session_uses_up_a_try()
    {
        Client.SetShareVersion(1);
        Wait.Until(() => FeatureLevels.UsesKafkaShareRecords(Broker.Server.Image));
        Produce("a");
        var worker = NewWorker();
        Assert.Equal("a1", worker.Fetch());
        worker.Epoch = -1;
        worker.Poll();
        Assert.Equal("a2", NewWorker().Fetch());
    }

    [Fact]
    public void Only_the_first_batch_of_an_answer_may_exceed_its_bytes()
    {
        var large = new string('x', 5_000);
        Client.Produce("jobs", TestBatch.Of("a"));
        Client.Produce("jobs", TestBatch.Of(large));
        Client.Produce("jobs", TestBatch.Of("b"));
        Client.Produce("jobs", TestBatch.Of("c", large));
        var worker = NewWorker();

        Assert.Equal("a1", Fetch(100));
        Assert.Equal(large + "1", Fetch(100));
        // What counts is the part of a batch that is sent.
        Assert.Equal("b1 c1", Fetch(2));

        string Fetch(int count)
        {
            var request = worker.FetchRequest(count, int.MaxValue);
            request.MaxBytes = 1_000;
            return Show(worker.Client.Send(request, 2));
        }
    }

    [Fact]
    public void A_fetch_waits_for_its_bytes_and_locks_nothing_meanwhile()
    {
        var (patient, other) = (NewWorker(), NewWorker());
        Produce("a");
        var request = patient.FetchRequest(waitMs: int.MaxValue);
        request.MinBytes = 1_000;
        patient.Client.SendOnly(patient.Client.Frame(request, 2));
        Assert.Equal("a1", other.Fetch());
        Produce("b");
        var large = new string('x', 1_000);
        Produce(large);
        Assert.Equal($"b1 {large}1", patient.EndFetch());

        Produce("c");
        request = patient.FetchRequest(waitMs: 50);
        request.MinBytes = 1_000;
        Assert.Equal("c1", Show(patient.Client.Send(request, 2)));
    }

    [Fact]
    public void The_batch_size_cuts_the_ranges_of_an_answer()
    {
        Produce("a", "b", "c");
        Produce("d");
        Produce("e", "f");
        var worker = NewWorker();
        var request = worker.FetchRequest(waitMs: int.MaxValue);
        (request.ShareAcquireMode, request.BatchSize) = (0, 2);
        var ranges = worker.Client.Send(request, 2).Responses[0].Partitions[0].AcquiredRecords;
        Assert.Equal([2, 5], ranges.Select(range => range.LastOffset));
    }

    [Fact]
    public void From_share_version_1_on_released_batches_shrink_as_Kafkas_do()
    {
        Produce([.. Enumerable.Repeat("a", 16)]);
        var worker = NewWorker();
        foreach (var (i, count) in ((int[])[16, 16, 16, 8, 1, 1]).Index())
        {
            Assert.Equal(count, worker.Fetch().Split(' ').Length);
            worker.Say(i == 5 ? 1 : 0, [.. Enumerable.Repeat(Release, count)]);
            Client.SetShareVersion(1);
        }
    }

    [Fact]
    public void A_full_partition_goes_on_when_a_record_is_accepted()
    {
        Configure("share.partition.max.record.locks", "2");
        Produce("a", "b", "c", "d");
        var (one, other) = (NewWorker(), NewWorker());
        Assert.Equal("a1 b1", one.Fetch());
        other.BeginFetch();
        one.Say(1, Accept);
        Assert.Equal("c1", other.EndFetch());
    }

    [Theory]
    [InlineData("read_committed", "b1 d1")]
    [InlineData("read_uncommitted", "a1 b1 c1 d1 open1")]
    public void Transactions_are_filtered_by_the_isolation_level(string level, string expected)
    {
        Configure("share.isolation.level", level);
        var producer = new TransactionalClient(Client, "id");
        producer.Init();
        foreach (var value in new[] { "a", "b", "c", "d" })
        {
            Assert.Equal(ErrorCode.None, producer.Produce(Client, "jobs", value, version: 12));
            Assert.Equal(ErrorCode.None, producer.End(value is "b" or "d", version: 5));
        }

        Assert.Equal(ErrorCode.None, producer.Produce(Client, "jobs", "open", version: 12));
        Assert.Equal(expected, NewWorker().Fetch());
    }

    [Fact]
    public void A_member_that_prefers_committed_records_decides_only_while_its_session_is_open()
    {
        var producer = new TransactionalClient(Client, "id");
        producer.Init();
        Assert.Equal(ErrorCode.None, producer.Produce(Client, "jobs", "aborted", version: 12));
        Assert.Equal(ErrorCode.None, producer.End(false, version: 5));
        Produce("a");
        Assert.Equal(ErrorCode.None, producer.Produce(Client, "jobs", "open", version: 12));
        var ours = NewWorker();
        var request = ours.FetchRequest(waitMs: int.MaxValue);
        request.PrefersCommitted = true;

        var response = ours.Client.Send(request, 2);
        Assert.Equal("a1", Worker.Show(response));
        // The abort's marker may lie before or behind that record.
        ours.Say(response.Responses[0].Partitions[0].AcquiredRecords[0].FirstOffset, Accept);
        var other = NewWorker();
        Assert.Equal("", Worker.Show(other.Poll()));
        other.BeginFetch();
        ours.Dispose();

        Assert.Equal("open1", other.EndFetch());
    }

    [Fact]
    public void Deleted_records_are_skipped()
    {
        Produce("a", "b", "c");
        var worker = NewWorker();
        worker.Fetch(1);
        worker.Say(0, Release);
        var deletion = new DeleteRecordsRequest { TimeoutMs = 30_000 };
        deletion.Topics.Add(new() { Name = "jobs", Partitions = { new() { Offset = 2 } } });
        Client.Send(deletion, 2);
        Assert.Equal("c1", worker.Fetch());
    }

    [Fact]
    public void Delay_and_back_off_hold_records_back_and_then_wake_a_fetch()
    {
        Configure("fastlog.share.delivery.delay.ms", "600000");
        Configure("fastlog.share.retry.backoff.ms", "600000");
        Client.Produce("jobs", TestBatch.At(TestBatch.NowMs - 599_700, "a", "b"));
        Produce("young");
        var worker = NewWorker();
        Assert.Equal("a1 b1", worker.Fetch());
        worker.Say(0, Release);
        Configure("fastlog.share.retry.backoff.ms", "100");
        worker.Say(1, Release);
        Assert.Equal("b2", worker.Fetch());
    }

    [Fact]
    public void A_worker_beyond_its_quota_gets_its_records_and_is_throttled()
    {
        Client.Produce("jobs", TestBatch.Sized(100_000));
        Client.SetQuota("consumer_byte_rate", 1000, ("client-id", "test"));
        var worker = NewWorker();
        var response = worker.Client.Send(worker.FetchRequest(waitMs: 30_000), 2);
        Assert.Single(response.Responses[0].Partitions[0].AcquiredRecords);
        Assert.True(response.ThrottleTimeMs > 0);
    }

    [Fact]
    public async Task Wrong_requests_get_Kafkas_errors()
    {
        await RestartAsync("group.share.max.share.sessions=3");
        var worker = NewWorker();
        Assert.Equal(ErrorCode.InvalidRequest, worker.Client.Send(AcceptingFirst(worker.FetchRequest()), 1).ErrorCode);
        Assert.Equal(ErrorCode.ShareSessionNotFound, worker.Poll().ErrorCode);
        worker.Epoch = 0;
        Assert.Equal(ErrorCode.InvalidShareSessionEpoch, worker.TrySay(0, Accept));
        worker.Epoch = 0;
        worker.Poll();
        Assert.Equal(ErrorCode.InvalidRequest, worker.TrySay(0, 7));
        var renewing = worker.FetchRequest();
        renewing.IsRenewAck = true;
        Assert.Equal(ErrorCode.InvalidRequest, worker.Client.Send(renewing, 2).ErrorCode);
        Assert.Equal(ErrorCode.InvalidShareSessionEpoch, worker.Poll().ErrorCode);
        foreach (var lost in new[] { NewWorker("unknown"), NewWorker(partition: -1) })
        {
            var response = lost.Client.Send(lost.FetchRequest(waitMs: 30_000), 2);
            Assert.Equal(ErrorCode.UnknownTopicOrPartition, response.Responses[0].Partitions[0].ErrorCode);
        }

        Assert.Equal(ErrorCode.ShareSessionLimitReached, NewWorker().Poll().ErrorCode);
        Client.SendOnly(Client.Frame(new ShareFetchRequest(), 0));
        Assert.True(Client.IsClosedByBroker());
    }

    [Fact]
    public async Task Many_workers_accept_every_record_once()
    {
        const int Each = 50;
        var workers = Enumerable.Range(0, 8).Select(_ => NewWorker()).ToList();
        var working = workers.ConvertAll(w => Task.Factory.StartNew(() => Work(w), TaskCreationOptions.LongRunning));
        foreach (var values in Enumerable.Range(0, 8 * Each).Select(i => $"{i}#").Chunk(7))
        {
            Produce(values);
        }

        Assert.Equal(Enumerable.Range(0, 8 * Each), (await Task.WhenAll(working)).SelectMany(done => done).Order());
        Assert.Equal($"{8 * Each}+0", Client.Progress("g"));

        static List<int> Work(Worker worker)
        {
            List<int> accepted = [];
            while (accepted.Count < Each)
            {
                var given = Array.ConvertAll(worker.Fetch(1).Split('#'), int.Parse);
                var isDone = given[1] > given[0] % 3;
                worker.Say(given[0], isDone ? Accept : Release);
                accepted.AddRange(given.Take(isDone ? 1 : 0));
            }

            return accepted;
        }
    }

    private static ShareFetchRequest AcceptingFirst(ShareFetchRequest request)
    {
        request.Topics[0].Partitions[0].AcknowledgementBatches.Add().AcknowledgeTypes.Add(Accept);
        return request;
    }
}
