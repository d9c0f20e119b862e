namespace FastLog.Replication.Tests;

public sealed class FetchWindowTests
{
    private readonly FetchWindow _window = new();

    [Fact]
    public void A_leader_that_never_says_that_it_has_more_is_never_asked_ahead()
    {
        for (var i = 0; i < 3; i++)
        {
            var sync = Answer(hasMore: false);
            AssertWaitsFor(sync);
            sync.SetResult();
            AssertFetches(isAhead: false);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_answer_with_nothing_to_sync_waits_for_nothing(bool hasMore)
    {
        Answer(hasMore).SetResult();
        AssertFetches(isAhead: false);
    }

    [Fact]
    public void A_sync_that_hangs_lets_one_fetch_go_ahead_and_no_more()
    {
        var first = Answer(hasMore: true);
        AssertFetches(isAhead: true);
        Answer(hasMore: true);
        AssertWaitsFor(first);

        first.SetResult();
        AssertFetches(isAhead: true);
    }

    [Fact]
    public void A_follower_that_has_caught_up_syncs_all_before_it_fetches_again()
    {
        var first = Answer(hasMore: true);
        AssertFetches(isAhead: true);
        var second = Answer(hasMore: false);
        AssertWaitsFor(first);

        first.SetResult();
        AssertWaitsFor(second);

        second.SetResult();
        AssertFetches(isAhead: false);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_earlier_answer_is_waited_for_though_the_last_one_is_synced(bool hasMore)
    {
        var first = Answer(hasMore: true);
        AssertFetches(isAhead: true);
        Answer(hasMore).SetResult();
        AssertWaitsFor(first);

        first.SetResult();
        AssertFetches(isAhead: false);
    }

    [Fact]
    public void A_fetch_that_was_planned_ahead_stays_so_when_the_sync_finishes()
    {
        var sync = Answer(hasMore: true);
        AssertFetches(isAhead: true);

        sync.SetResult();

        Assert.True(_window.IsAhead);
    }

    [Fact]
    public void With_nothing_to_ask_ahead_the_sync_is_waited_for()
    {
        var sync = Answer(hasMore: true);
        AssertFetches(isAhead: true);

        _window.OnNothingToAsk();

        AssertWaitsFor(sync);
        sync.SetResult();
        AssertFetches(isAhead: false);
    }

    [Fact]
    public void A_new_connection_is_not_asked_ahead_until_its_leader_says_so()
    {
        Answer(hasMore: true);
        AssertFetches(isAhead: true);

        _window.Reset();
        Assert.False(_window.IsAhead);
        var sync = Answer(hasMore: false);
        AssertWaitsFor(sync);
        sync.SetResult();
        AssertFetches(isAhead: false);

        Answer(hasMore: true);
        AssertFetches(isAhead: true);
    }

    private TaskCompletionSource Answer(bool hasMore)
    {
        var sync = new TaskCompletionSource();
        _window.OnAnswer(sync.Task, hasMore);
        return sync;
    }

    private void AssertWaitsFor(TaskCompletionSource sync) => Assert.Same(sync.Task, _window.NextWait());

    private void AssertFetches(bool isAhead) =>
        Assert.Equal((true, isAhead), (_window.NextWait() is null, _window.IsAhead));
}
