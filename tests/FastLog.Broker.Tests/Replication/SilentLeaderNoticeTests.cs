using System.Diagnostics;
using FastLog.Broker.Tests.Harness;
using FastLog.Broker.Topics;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Replication;

[Trait("Speed", "Slow")]
public sealed class SilentLeaderNoticeTests
{
    [Fact]
    public async Task Only_librdkafka_loses_its_connection_and_only_when_the_replaced_leader_is_silent()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        var controller = new TestController();
        await using var broker = new ReplicaBroker(2, scratch.Path, controller);
        MetadataDelta? replaced = null;
        controller.Start(1, 1, delta => replaced = delta, null, _ => { });
        controller.Create("t", [1, 2]);
        controller.Elect("t", 2);
        using var librdkafka = broker.Connect();
        using var java = broker.Connect();
        Greet(librdkafka, "librdkafka");
        Greet(java, "apache-kafka-java");

        await NoticeOf(AilmentKind.SlowDisk).FollowAsync(replaced!);
        Greet(librdkafka, "librdkafka");
        await NoticeOf(AilmentKind.Silent).FollowAsync(replaced!);

        Assert.True(librdkafka.IsClosedByBroker());
        Greet(java, "apache-kafka-java");

        SilentLeaderNotice NoticeOf(AilmentKind kind) =>
            new(2, () => [new Ailment(1, kind)], () => broker.Connections, TimeProvider.System);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task A_producer_of_librdkafka_is_refused_once_and_its_batch_is_not_stored(int silentAtLook)
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        var controller = new TestController();
        await using var broker = new ReplicaBroker(2, scratch.Path, controller);
        MetadataDelta? replaced = null;
        controller.Start(1, 1, delta => replaced = delta, null, _ => { });
        controller.Create("t", [1, 2]);
        controller.Elect("t", 2);
        using var told = broker.Connect();
        Greet(told, "librdkafka");
        Assert.Equal(ErrorCode.None, told.TryProduce("t", TestBatches.Make(1), acks: 1).ErrorCode);
        var ailments = new Queue<Ailment[]>(Enumerable.Range(0, 3).Select(
            Ailment[] (look) => look == silentAtLook ? [new Ailment(1, AilmentKind.Silent)] : []));

        await new SilentLeaderNotice(2, ailments.Dequeue, () => broker.Connections, TimeProvider.System)
            .FollowAsync(replaced!);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, told.TryProduce("t", TestBatches.Make(1), acks: 1).ErrorCode);
        Assert.True(told.IsClosedByBroker());
        using var again = broker.Connect();
        Greet(again, "librdkafka");
        Assert.Equal(1, again.TryProduce("t", TestBatches.Make(1), acks: 1).BaseOffset);
    }

    [Fact]
    public async Task A_client_that_has_just_connected_keeps_its_connection_because_it_may_be_a_producer()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        var controller = new TestController();
        await using var broker = new ReplicaBroker(2, scratch.Path, controller);
        MetadataDelta? replaced = null;
        controller.Start(1, 1, delta => replaced = delta, null, _ => { });
        controller.Create("t", [1, 2]);
        controller.Elect("t", 2);
        using var older = broker.Connect();
        using var newer = broker.Connect();
        Greet(older, "librdkafka");
        var looksCount = 0;
        var sinceListed = new Stopwatch();

        await new SilentLeaderNotice(2, Look, List, TimeProvider.System).FollowAsync(replaced!);

        Assert.True(older.IsClosedByBroker());
        Assert.Equal(ErrorCode.None, newer.TryProduce("t", TestBatches.Make(1), acks: 1).ErrorCode);

        IEnumerable<Connection> List()
        {
            sinceListed.Restart();
            return broker.Connections;
        }

        Ailment[] Look()
        {
            if (++looksCount == 2)
            {
                // librdkafka sends a refused batch again within 120 ms.
                Assert.InRange(sinceListed.ElapsedMilliseconds, 120, long.MaxValue);
                Greet(newer, "librdkafka");
            }

            return looksCount <= 2 ? [new Ailment(1, AilmentKind.Silent)] : [];
        }
    }

    [Fact]
    public async Task The_first_notice_does_not_spare_a_client_that_has_just_connected()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        var controller = new TestController();
        await using var broker = new ReplicaBroker(2, scratch.Path, controller);
        MetadataDelta? replaced = null;
        controller.Start(1, 1, delta => replaced = delta, null, _ => { });
        controller.Create("t", [1, 2]);
        controller.Elect("t", 2);
        var (time, looksCount, timersAtListCount) = (new CountingClock(), 0, -1);

        await new SilentLeaderNotice(2, Look, List, time).FollowAsync(replaced!);

        Assert.Equal(3, looksCount);

        IEnumerable<Connection> List()
        {
            timersAtListCount = time.TimersCount;
            return [];
        }

        // Only the last look finds the broker silent, and no wait may lie between a list and its look.
        Ailment[] Look()
        {
            Assert.Equal(timersAtListCount, time.TimersCount);
            return ++looksCount == 3 ? [new Ailment(1, AilmentKind.Silent)] : [];
        }
    }

    private static void Greet(TestClient client, string name) => Assert.Equal(
        ErrorCode.None,
        client.Send(new ApiVersionsRequest { ClientSoftwareName = name, ClientSoftwareVersion = "1" }, 3).ErrorCode);

    private sealed class CountingClock : TimeProvider
    {
        public int TimersCount { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            TimersCount++;
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
