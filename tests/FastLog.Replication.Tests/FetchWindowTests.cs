namespace FastLog.Replication.Tests;

public sealed class FetchWindowTests
{
    private const int LargestBytes = 1_700;

    private readonly FetchWindow _window = new();
    private TimeSpan _now = TimeSpan.FromMinutes(1);

    [Fact]
    public void A_leader_that_does_not_stream_gets_one_fetch_after_each_sync()
    {
        for (var i = 0; i < 3; i++)
        {
            Assert.Equal(_now, NextFetchAt());
            _window.OnFetch(_now);
            Assert.Equal(FetchWindow.Never, NextFetchAt());

            Answer(roundTripMs: null);
            Assert.Equal(FetchWindow.Never, NextFetchAt());
            Sync(afterMs: 50);
        }
    }

    [Fact]
    public void A_mirrors_source_that_has_more_is_asked_one_answer_ahead_and_no_further()
    {
        FetchAndAnswer(roundTripMs: null, isBulk: true, bytes: 3 * LargestBytes);
        Assert.Equal((_now, false), (NextFetchAt(), _window.MayWaitAtLeader));

        FetchAndAnswer(roundTripMs: null, isBulk: true);
        Assert.Equal(FetchWindow.Never, NextFetchAt());
    }

    [Theory]
    [InlineData(0.2, 0.1, 1)]
    [InlineData(2, 5, 1)]
    [InlineData(2, 1, 3)]
    [InlineData(20, 1, FetchWindow.FetchesMax)]
    [InlineData(-1, 0, 1)]
    public void Fetches_cover_a_round_trip_that_is_longer_than_a_sync(double roundTripMs, double syncMs, int count)
    {
        FetchAndAnswer(roundTripMs);
        Sync(syncMs);

        while (NextFetchAt() is var at && at != FetchWindow.Never)
        {
            _window.OnFetch(_now = at);
        }

        Assert.Equal(count, _window.PendingCount);
    }

    [Fact]
    public void A_sync_is_told_by_the_fetch_that_would_soon_be_due_and_not_by_a_report_before_it()
    {
        FetchAndAnswer(roundTripMs: 32);
        _window.OnFetch(_now);

        Sync(afterMs: 1);
        Assert.Equal(_now, NextFetchAt());

        _window.OnFetch(_now);
        Assert.False(_window.IsReportDue(_now, hasNews: false));
        Assert.Equal(_now + TimeSpan.FromMilliseconds(2), NextFetchAt());
    }

    [Fact]
    public void Fetches_to_a_distant_leader_leave_evenly()
    {
        FetchAndAnswer(roundTripMs: 32);
        Sync(afterMs: 1);
        _window.OnFetch(_now);

        Assert.Equal(_now + TimeSpan.FromMilliseconds(32.0 / FetchWindow.FetchesMax), NextFetchAt());
    }

    [Fact]
    public void A_throttled_replica_has_one_fetch_under_way_at_any_distance()
    {
        _window.IsThrottled = true;
        FetchAndAnswer(roundTripMs: 20, isBulk: true);
        _window.OnFetch(_now);

        Assert.Equal(FetchWindow.Never, NextFetchAt());
    }

    [Fact]
    public void The_fetch_that_replaces_an_answer_leaves_with_the_news_of_its_quick_sync()
    {
        FetchAndAnswer(roundTripMs: 2);
        _window.OnFetch(_now);
        _window.OnFetch(_now);
        Assert.Equal(FetchWindow.Never, NextFetchAt());

        Sync(afterMs: 1);

        Assert.True(NextFetchAt() <= _now);
    }

    [Theory]
    [InlineData(40, 200, 16_384, true)]
    [InlineData(1, 200, 16_384, false)]
    [InlineData(40, 200, 200, false)]
    [InlineData(40, 16_384, 16_384, false)]
    public void Only_tiny_writes_beside_slow_larger_ones_are_fetched_and_reported_during_a_sync(
        int syncMs, int bytes, int otherBytes, bool isPrompt)
    {
        FetchAndAnswer(roundTripMs: 0.1);
        Sync(syncMs);
        _window.OnTold();
        FetchAndAnswer(roundTripMs: 0.1);
        _window.OnRecords(bytes, _now);
        _window.OnRecords(otherBytes, _now);

        Assert.Equal(isPrompt ? _now + TimeSpan.FromMilliseconds(2) : FetchWindow.Never, NextFetchAt());
        Assert.Equal(isPrompt, _window.IsReportDue(_now, hasNews: true));
        Sync(syncMs);
        Assert.True(_window.IsReportDue(_now, hasNews: false));
    }

    [Theory]
    [InlineData(0.1)]
    [InlineData(20)]
    public void A_sync_that_hangs_stops_the_fetches_within_two_of_the_largest_answers(double roundTripMs)
    {
        FetchAndAnswer(roundTripMs, isBulk: true, bytes: LargestBytes);
        var bytes = LargestBytes;

        while (NextFetchAt() != FetchWindow.Never)
        {
            bytes += _window.AnswerBytesMax(LargestBytes);
            FetchAndAnswer(roundTripMs, isBulk: true, _window.AnswerBytesMax(LargestBytes));
        }

        Assert.InRange(bytes, 1.8 * LargestBytes, 2 * LargestBytes);
    }

    [Fact]
    public void A_sync_that_hangs_stops_tiny_answers_too()
    {
        var count = 0;
        for (; NextFetchAt() != FetchWindow.Never && count < 1_000; count++)
        {
            FetchAndAnswer(roundTripMs: 20, isBulk: true);
        }

        Assert.InRange(count, FetchWindow.FetchesMax, 200);
    }

    [Fact]
    public void A_new_connection_waits_for_the_sync_until_its_leader_says_that_it_streams()
    {
        FetchAndAnswer(roundTripMs: 20, isBulk: true);
        _window.OnFetch(_now);

        _window.Reset();

        Assert.Equal(FetchWindow.Never, NextFetchAt());
        Sync(afterMs: 1);
        Assert.Equal(_now, NextFetchAt());
    }

    private TimeSpan NextFetchAt() => _window.NextFetchAt(_now, LargestBytes);

    private void FetchAndAnswer(double? roundTripMs, bool isBulk = false, int bytes = 1)
    {
        _window.OnFetch(_now);
        Answer(roundTripMs, isBulk, bytes);
    }

    private void Answer(double? roundTripMs, bool isBulk = false, int bytes = 1)
    {
        _window.OnUnsynced(bytes);
        _window.OnAnswer(roundTripMs is { } ms ? TimeSpan.FromMilliseconds(ms) : null, isBulk);
    }

    private void Sync(double afterMs) => _window.OnSynced(bytes: 1, _now, _now += TimeSpan.FromMilliseconds(afterMs));
}
