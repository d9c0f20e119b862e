using FastLog.Broker.Producers;

namespace FastLog.Broker.Tests.Producers;

/// <summary>Writers on a disk that commits their requests one by one, in the order of their arrival.</summary>
public sealed class FairSharesTests
{
    private const int WindowBytes = 4_000_000;

    private readonly FairShares _shares = new();
    private readonly Queue<Sender> _disk = [];

    public FairSharesTests() => _shares.Resize(WindowBytes);

    [Theory]
    [InlineData(500_000, 10)]
    [InlineData(16_000, 1_000)]
    [InlineData(1_000_000, 100)]
    [InlineData(3_000_000, 100)]
    public void Greedy_writers_get_the_same_rate(int requestBytes, int inFlightMax)
    {
        Sender[] senders = [new(500_000, 200), new(requestBytes, inFlightMax)];

        var (least, most) = Run(senders);

        Assert.InRange((double)senders[0].CommittedBytes / senders[1].CommittedBytes, 0.95, 1.05);
        Assert.InRange(least, WindowBytes, most);
        Assert.InRange(most, least, (2 * WindowBytes) + requestBytes);
    }

    [Fact]
    public void A_modest_writer_is_never_held_among_many_greedy_ones()
    {
        var modest = new Sender(16_000, 5);

        Run([modest, .. Enumerable.Range(0, 20).Select(_ => new Sender(500_000, 200))]);

        Assert.Equal(0, modest.HoldsCount);
    }

    [Fact]
    public void A_large_request_among_thousands_of_modest_writers_holds_its_sender_for_a_second_at_most()
    {
        var large = new Sender(1_000_000, 1);
        Enumerable.Range(0, 4_000).ToList().ForEach(_ => _shares.Borrow(new Sender(100_000, 1), 100_000));
        _shares.Borrow(large, large.RequestBytes);
        _shares.Repay(large.RequestBytes);
        _shares.NoteIdle(large, nowMs: 0);

        _shares.ForgiveIdle(nowMs: 999);
        Assert.Equal(1, large.MutesCount);
        _shares.ForgiveIdle(nowMs: 1_000);
        _shares.Borrow(large, 100);
        Assert.Equal(0, large.MutesCount);

        _shares.Borrow(large, large.RequestBytes);
        _shares.ForgiveIdle(nowMs: 10_000);
        Assert.Equal(1, large.MutesCount);
    }

    [Fact]
    public void Nobody_is_held_while_the_window_has_room()
    {
        Sender[] senders = [new(700_000, 5), new(16_000, 5), new(100, 1)];

        Run(senders);

        Assert.All(senders, sender => Assert.Equal(0, sender.HoldsCount));
    }

    [Fact]
    public void An_idle_disk_holds_nobody()
    {
        Sender[] senders = [new(9_999_991, 9), new(333_331, 99), new(7, 3)];
        Run(senders);

        while (_disk.TryDequeue(out var sender))
        {
            _shares.Repay(sender.RequestBytes);
        }

        Assert.DoesNotContain(senders, sender => sender.MutesCount != 0 || sender.IsInDebt);
    }

    [Fact]
    public void A_request_that_was_under_way_lengthens_the_hold_and_a_wider_window_ends_it()
    {
        var sender = new Sender(0, 0);
        _shares.Borrow(sender, 2 * WindowBytes);
        _shares.Borrow(sender, WindowBytes);

        _shares.Repay(WindowBytes);
        Assert.Equal(1, sender.MutesCount);

        _shares.Resize(2 * WindowBytes);
        Assert.Equal(0, sender.MutesCount);
    }

    /// <returns>The least and the most bytes that waited for the disk.</returns>
    private (long Least, long Most) Run(Sender[] senders)
    {
        var (least, most, waiting) = (long.MaxValue, 0L, 0L);
        for (var i = 0; i < 20_000; i++)
        {
            foreach (var sender in senders)
            {
                for (; sender.MutesCount == 0 && sender.RoomCount > 0; sender.RoomCount--)
                {
                    _shares.Borrow(sender, sender.RequestBytes);
                    _disk.Enqueue(sender);
                    waiting += sender.RequestBytes;
                }
            }

            (least, most) = (Math.Min(least, waiting), Math.Max(most, waiting));
            var done = _disk.Dequeue();
            done.RoomCount++;
            done.CommittedBytes += done.RequestBytes;
            waiting -= done.RequestBytes;
            _shares.Repay(done.RequestBytes);
        }

        return (least, most);
    }

    private sealed class Sender(int requestBytes, int inFlightMax) : FairShares.Writer
    {
        public int RequestBytes => requestBytes;

        public int RoomCount { get; set; } = inFlightMax;

        public long CommittedBytes { get; set; }

        public int MutesCount { get; private set; }

        public int HoldsCount { get; private set; }

        public override void OnHeld() => (MutesCount, HoldsCount) = (MutesCount + 1, HoldsCount + 1);

        public override void OnReleased() => MutesCount--;
    }
}
