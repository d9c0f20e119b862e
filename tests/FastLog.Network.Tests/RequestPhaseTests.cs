using System.Buffers;
using System.Collections.Concurrent;
using FastLog.Protocol;

namespace FastLog.Network.Tests;

public sealed class RequestPhaseTests : IRequestWatcher
{
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(300);

    private readonly ManualClock _time = new();
    private readonly ConcurrentQueue<(Connection Connection, PhaseTimes Spent)> _finished = new();
    private readonly WatchedClock _seen;

    public RequestPhaseTests() => _seen = new(_time);

    [Fact]
    public async Task A_request_that_waits_for_the_memory_of_another_connection_says_so()
    {
        await using var host = Start(new() { QueuedBytesMax = 5_000 });
        host.Processor.OnRequest = host.Processor.Hold;
        using var holder = host.Connect();
        await holder.SendFrameAsync(new byte[6_000]);
        await Until.True(() => !host.Processor.Held.IsEmpty, "the memory is taken");
        host.Processor.OnRequest = TestProcessor.Echo;
        var (peer, connection) = await host.ConnectServedAsync();
        using var waiter = peer;
        host.Processor.OnPass = of => _seen.EndsPass(of == connection && of.Admission.IsWaitingForOthers);
        await waiter.SendFrameAsync(new byte[6_000]);
        await Until.True(() => _seen.HasBegunWait, "the second request waits");

        _time.Advance(Delay);
        host.Processor.TakeHeld().Complete();

        await AssertSpentAsync(connection, RequestPhase.Memory);
    }

    [Fact]
    public async Task A_request_that_arrives_slowly_blames_the_socket_but_not_for_the_silence_or_the_work_before()
    {
        await using var host = Start(new());
        var (peer, connection) = await host.ConnectServedAsync();
        using var client = peer;
        var frame = TestPeer.Frame(new byte[100]);
        _time.Advance(2 * Delay);
        host.Processor.OnPass = _ =>
        {
            _time.Advance(2 * Delay);
            _seen.EndsPass(true);
        };
        await client.SendAsync(frame.AsMemory(0, 50));
        await Until.True(() => _seen.HasBegunWait, "the first half is read");
        host.Processor.OnPass = _ => { };

        _time.Advance(Delay);
        await client.SendAsync(frame.AsMemory(50));

        await AssertSpentAsync(connection, RequestPhase.Socket);
    }

    [Fact]
    public async Task An_answer_that_is_read_slowly_blames_the_socket()
    {
        await using var host = Start(new() { SocketSendBufferBytes = 4_096 });
        host.Processor.OnRequest = (Connection _, in ReadOnlySequence<byte> _, PendingResponse response) =>
        {
            response.Output.Write(new byte[1 << 20]);
            response.Complete();
        };
        var (peer, connection) = await host.ConnectServedAsync(receiveBufferBytes: 4_096);
        using var client = peer;
        await client.SendFrameAsync(new byte[8]);
        await Until.True(() => client.Socket.Available > 0, "the answer has begun to leave");

        _time.Advance(Delay);
        await client.ReadFrameAsync();

        await AssertSpentAsync(connection, RequestPhase.Socket);
    }

    [Fact]
    public async Task A_request_whose_client_has_given_up_is_reported_when_it_ends()
    {
        await using var host = Start(new());
        host.Processor.OnRequest = (Connection of, in ReadOnlySequence<byte> frame, PendingResponse response) =>
        {
            response.MarkWaiting(RequestPhase.Disk);
            host.Processor.Hold(of, frame, response);
        };
        var (peer, connection) = await host.ConnectServedAsync();
        await peer.SendFrameAsync(new byte[8]);
        await Until.True(() => !host.Processor.Held.IsEmpty, "the request is held");
        peer.Dispose();
        await Until.True(() => host.Processor.Disconnected > 0, "the client has left");

        _time.Advance(Delay);
        host.Processor.TakeHeld().Complete();

        await AssertSpentAsync(connection, RequestPhase.Disk);
    }

    void IRequestWatcher.OnFinished(Connection connection, PendingResponse response) =>
        _finished.Enqueue((connection, response.Spent));

    void IRequestWatcher.OnTooLarge(Connection connection, in ReadOnlySequence<byte> head, string reason) =>
        Assert.Fail(reason);

    void IRequestWatcher.OnHandshakeFailed(Connection connection) => Assert.Fail("there is no handshake");

    private TestHost Start(NetworkOptions options)
    {
        var host = new TestHost(options, _seen);
        host.Processor.Watcher = this;
        return host;
    }

    private async Task AssertSpentAsync(Connection connection, RequestPhase phase)
    {
        await Until.True(() => _finished.Any(one => one.Connection == connection), "the request is over");
        var spent = _finished.Single(one => one.Connection == connection).Spent;
        Assert.Equal((phase, Delay), (spent.Longest, _time.GetElapsedTime(0, spent.Total)));
    }

    /// <summary>Tells when a read loop has noted the start of its wait, which it does only after its pass.</summary>
    private sealed class WatchedClock(ManualClock clock) : TimeProvider
    {
        private volatile Thread? _loop;
        private volatile bool _hasBegunWait;

        public bool HasBegunWait => _hasBegunWait;

        public override long TimestampFrequency => clock.TimestampFrequency;

        public void EndsPass(bool willWait)
        {
            if (willWait)
            {
                _loop = Thread.CurrentThread;
            }
        }

        public override long GetTimestamp()
        {
            var now = clock.GetTimestamp();
            if (_loop == Thread.CurrentThread)
            {
                _hasBegunWait = true;
            }

            return now;
        }

        public override DateTimeOffset GetUtcNow() => clock.GetUtcNow();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            clock.CreateTimer(callback, state, dueTime, period);
    }
}
