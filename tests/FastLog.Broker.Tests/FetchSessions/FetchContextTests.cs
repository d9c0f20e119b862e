using FastLog.Broker.Delayed;
using FastLog.Broker.FetchSessions;
using FastLog.Broker.Loggers;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.FetchSessions;

public sealed class FetchContextTests
{
    private const short NamesVersion = 12;
    private const short IdsVersion = 13;

    private readonly FetchSessionCache _sessions = new(slotsMax: 2, TimeProvider.System);

    [Fact]
    public void Session_id_0_with_epoch_0_opens_a_session_with_the_partitions_named()
    {
        var context = Open(("a", 0), ("a", 1));

        Assert.NotNull(context.Session);
        Assert.NotEqual(0, context.Session.Id);
        Assert.False(context.Incremental);
        Assert.Equal([0, 1], PartitionsOf(context.Session));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 2)]
    public void A_follower_hears_the_high_watermark_again_after_a_cut_or_in_a_new_epoch(bool diverges, int nextEpoch)
    {
        var session = new FetchSession(id: 1, usesTopicIds: false, privileged: true);
        var target = new FetchTarget("a", Guid.Empty, 0, 45, 1_000, CurrentLeaderEpoch: 1, LastFetchedEpoch: 0);
        var news = new PartitionNews(ErrorCode.None, HasRecords: false, IsSentElsewhere: false, 45, LogStartOffset: 0);
        session.Upsert(target);
        var known = Assert.Single(session.Ready);
        session.Report(known, news with { IsSentElsewhere = diverges });

        session.Upsert(target with { CurrentLeaderEpoch = nextEpoch });

        Assert.True(session.Report(known, news));
        Assert.False(session.Report(known, news));
    }

    [Fact]
    public void Epoch_minus_1_is_a_full_fetch_that_closes_the_session_named()
    {
        var session = Open(("a", 0)).Session!;

        var context = FetchContext.For(Request(session.Id, -1, ("a", 0)), NamesVersion, _sessions, false);

        Assert.Null(context.Session);
        Assert.Equal(ErrorCode.None, context.Error);
        Assert.Null(_sessions.Find(session.Id));
    }

    [Fact]
    public void Incremental_requests_must_count_epochs_up()
    {
        var session = Open(("a", 0)).Session!;

        Assert.True(Continue(session.Id, 1).Incremental);
        Assert.True(Continue(session.Id, 2).Incremental);
        Assert.Equal(ErrorCode.InvalidFetchSessionEpoch, Continue(session.Id, 2).Error);
        Assert.True(Continue(session.Id, 3).Incremental);
    }

    [Fact]
    public void Unknown_sessions_and_changed_addressing_have_their_errors()
    {
        var session = Open(("a", 0)).Session!;

        Assert.Equal(ErrorCode.FetchSessionIdNotFound, Continue(session.Id == 7 ? 8 : 7, 1).Error);
        Assert.Equal(
            ErrorCode.FetchSessionTopicIdError,
            FetchContext.For(Request(session.Id, 1), IdsVersion, _sessions, false).Error);
    }

    [Fact]
    public void Incremental_requests_add_change_and_forget_partitions()
    {
        var session = Open(("a", 0), ("a", 1)).Session!;
        var request = Request(session.Id, 1, ("a", 2));
        var forgotten = request.ForgottenTopicsData.Add();
        forgotten.Topic = "a";
        forgotten.Partitions.Add(0);

        FetchContext.For(request, NamesVersion, _sessions, false);

        Assert.Equal([1, 2], PartitionsOf(session));
    }

    [Fact]
    public void A_session_emptied_by_forgetting_ends()
    {
        var session = Open(("a", 0)).Session!;
        var request = Request(session.Id, 1);
        var forgotten = request.ForgottenTopicsData.Add();
        forgotten.Topic = "a";
        forgotten.Partitions.Add(0);

        var context = FetchContext.For(request, NamesVersion, _sessions, false);

        Assert.Null(context.Session);
        Assert.Equal(0, _sessions.Count);
    }

    [Fact]
    public void Without_a_free_slot_the_fetch_stays_sessionless_but_a_follower_takes_a_consumers_slot()
    {
        var first = Open(("a", 0)).Session!;
        Open(("b", 0));

        Assert.Null(Open(("c", 0)).Session);
        var follower = FetchContext.For(Request(0, 0, ("c", 0)), NamesVersion, _sessions, follower: true);
        Assert.NotNull(follower.Session);
        Assert.Null(_sessions.Find(first.Id));
    }

    [Fact]
    public void A_response_mentions_a_partition_again_only_with_news_and_data_moves_it_to_the_end()
    {
        var session = Open(("a", 0), ("a", 1)).Session!;
        var node = session.Ready.First();

        Assert.True(session.Report(node, new PartitionNews(ErrorCode.None, false, false, 5, 0)));
        Assert.False(session.Report(node, new PartitionNews(ErrorCode.None, false, false, 5, 0)));
        Assert.Equal([0, 1], PartitionsOf(session));
        Assert.True(session.Report(node, new PartitionNews(ErrorCode.None, true, false, 5, 0)));
        Assert.Equal([1, 0], PartitionsOf(session));
        Assert.True(session.Report(node, new PartitionNews(ErrorCode.None, false, false, 6, 0)));
        Assert.True(session.Report(node, new PartitionNews(ErrorCode.KafkaStorageError, false, false, 6, 0)));
    }

    [Fact]
    public void All_sessions_together_have_room_for_so_many_partitions()
    {
        var half = Enumerable.Range(0, FetchSessionCache.PartitionsMaxLeast / 2).Select(i => ("big", i)).ToArray();
        var sessions = new FetchSessionCache(slotsMax: 10, TimeProvider.System);
        var first = FetchContext.For(Request(0, 0, half), NamesVersion, sessions, false).Session!;
        var second = FetchContext.For(Request(0, 0, half), NamesVersion, sessions, false).Session!;

        // Full: a new session is not kept, and one that grows ends.
        var third = FetchContext.For(Request(0, 0, ("one", 0)), NamesVersion, sessions, false);
        Assert.Equal((null, ErrorCode.None), (third.Session, third.Error));
        var grown = FetchContext.For(Request(second.Id, 1, ("one", 0)), NamesVersion, sessions, false);
        Assert.Equal((null, ErrorCode.FetchSessionIdNotFound), (grown.Session, grown.Error));
        Assert.Null(sessions.Find(second.Id));

        // What ended made room.
        Assert.NotNull(FetchContext.For(Request(0, 0, ("one", 0)), NamesVersion, sessions, false).Session);
        Assert.NotNull(FetchContext.For(Request(first.Id, 1, ("one", 0)), NamesVersion, sessions, false).Session);
        Assert.Equal(2, sessions.Count);
    }

    [Fact]
    public void A_follower_takes_the_room_of_as_few_consumers_as_it_needs_and_the_limit_is_logged_once()
    {
        var (clock, logger) = (new ManualClock(), new RecordingLogger());
        var sessions = new FetchSessionCache(slotsMax: 10, clock) { Warnings = new(logger, clock) };
        const int Quarter = FetchSessionCache.PartitionsMaxLeast / 4;
        var consumers = Enumerable.Range(0, 4).Select(_ => OpenWith(Quarter, follower: false)!).ToList();
        Assert.Empty(logger.Lines);

        var follower = OpenWith(2_000, follower: true)!;
        Assert.Equal([false, true, true, true], consumers.Select(one => sessions.Find(one.Id) is not null));

        // A consumer ends no session, and neither does a follower that would not fit even then.
        Assert.Null(OpenWith(Quarter, follower: false));
        Assert.Null(OpenWith(FetchSessionCache.PartitionsMaxLeast, follower: true));
        Assert.Equal((4, follower), (sessions.Count, sessions.Find(follower.Id)));
        Assert.Contains($"limit of {FetchSessionCache.PartitionsMaxLeast} partitions", Assert.Single(logger.Lines));

        FetchSession? OpenWith(int count, bool follower)
        {
            var request = new FetchRequest { SessionEpoch = 0 };
            request.Topics.Add().Partitions.Add(
                Enumerable.Range(0, count).Select(index => new FetchRequest.FetchPartition { Partition = index }));
            return FetchContext.For(request, NamesVersion, sessions, follower).Session;
        }
    }

    [Fact]
    public void The_room_for_partitions_follows_the_heap()
    {
        var sessions = new FetchSessionCache(slotsMax: 1, TimeProvider.System) { HeapBytesMax = 2L << 30 };
        var request = Request(0, 0, [.. Enumerable.Range(0, 270_000).Select(index => ("t", index))]);

        Assert.NotNull(FetchContext.For(request, NamesVersion, sessions, false).Session);
    }

    [Fact]
    public void Full_slots_are_logged_with_their_key_and_again_after_a_while()
    {
        var (clock, logger) = (new ManualClock(), new RecordingLogger());
        var sessions = new FetchSessionCache(slotsMax: 1, clock) { Warnings = new(logger, clock) };
        var first = OpenOne()!;
        Assert.Equal((null, null), (OpenOne(), OpenOne()));
        Assert.Contains("max.incremental.fetch.session.cache.slots", Assert.Single(logger.Lines));

        clock.Advance(LimitWarnings.Silence);
        sessions.Find(first.Id);

        Assert.Null(OpenOne());
        Assert.Equal(2, logger.Lines.Count);

        FetchSession? OpenOne() => FetchContext.For(Request(0, 0, ("t", 0)), NamesVersion, sessions, false).Session;
    }

    [Fact]
    public void Sweeps_of_5000_partitions_allocate_nothing()
    {
        var session = Open([.. Enumerable.Range(0, 5_000).Select(index => ("t", index))]).Session!;
        var reads = new FetchReads();

        var bytes = Allocations.OfSteadyState(Sweep, warmUps: 3, rounds: 3);

        Assert.Equal(0, bytes);

        void Sweep()
        {
            session.Begin(reads);
            Assert.True(reads.All.Length == 5_000);
            reads.Clear();
        }
    }

    [Theory]
    [InlineData(1, 10)]
    [InlineData(FetchSessionCache.PartitionsMaxLeast - 1, 2)]
    [Trait("Speed", "Slow")]
    public void A_session_whose_fetcher_is_gone_ends_although_slots_are_free(int partitions, int idleMinutesMax)
    {
        var clock = new ManualClock();
        var sessions = new FetchSessionCache(slotsMax: 10, clock);
        var (used, abandoned) = (OpenWith(1)!, OpenWith(partitions)!);
        clock.Advance(TimeSpan.FromMinutes(idleMinutesMax));
        Assert.NotNull(sessions.Find(used.Id));
        clock.Advance(1);

        Assert.NotNull(OpenWith(1));

        Assert.Null(sessions.Find(abandoned.Id));
        Assert.NotNull(sessions.Find(used.Id));

        FetchSession? OpenWith(int count)
        {
            var request = Request(0, 0, [.. Enumerable.Range(0, count).Select(index => ("t", index))]);
            return FetchContext.For(request, NamesVersion, sessions, true).Session;
        }
    }

    private FetchContext Open(params (string Topic, int Partition)[] partitions) =>
        FetchContext.For(Request(0, 0, partitions), NamesVersion, _sessions, false);

    private FetchContext Continue(int id, int epoch) =>
        FetchContext.For(Request(id, epoch), NamesVersion, _sessions, false);

    private static FetchRequest Request(int id, int epoch, params (string Topic, int Partition)[] partitions)
    {
        var request = new FetchRequest { SessionId = id, SessionEpoch = epoch };
        foreach (var (name, index) in partitions)
        {
            var topic = request.Topics.Add();
            topic.Topic = name;
            topic.Partitions.Add().Partition = index;
        }

        return request;
    }

    private static IEnumerable<int> PartitionsOf(FetchSession session) =>
        session.Ready.Select(partition => partition.Request.PartitionIndex);
}
