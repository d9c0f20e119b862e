using FastLog.Coordination.Runtime;
using FastLog.Coordination.Share;
using FastLog.Coordination.Tests.Share;
using FastLog.Coordination.Tests.Simulation;
using FastLog.Protocol;
using FastLog.Records;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Coordination.Tests.Month;

/// <summary>Nothing in a share partition or its coordinator grows with time alone.</summary>
public sealed class ShareMonthTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Deliveries_and_their_stored_state_stay_level(bool usesKafkaRecords)
    {
        var (time, log, records) = (new ManualClock(), new SimulatedLog(), new MemoryShareLog());
        using var runner = new ShardRunner<ShareStateShard>(
            new(() => usesKafkaRecords),
            log,
            new("share partitions", CompressionType.None, new SteadyClock(time), time, NullLogger.Instance));
        runner.Load(CancellationToken.None);
        var lasting = SimulatedShareCoordinator.Key;
        Ask((shard, turn) => shard.Initialize(turn, lasting, 1, 0));
        var partition = new SharePartition(
            new ShareState(1, 1, 0, []), new(LockDurationMs: 30_000, DeliveriesMax: 3, UnfinishedMax: 100), time.NowMs);

        Months.AssertLevel(time, (runner, partition), round =>
        {
            // One worker dies with its records, one rejects a record, and one closes its session.
            records.Append(10);
            partition.Expire(time.NowMs);
            foreach (var batch in Acquire($"working-{round}", 6))
            {
                Acknowledge($"working-{round}", batch, AcknowledgeType.Accept);
            }

            Acknowledge($"rejecting-{round}", Acquire($"rejecting-{round}", 1)[0], AcknowledgeType.Reject);
            Acquire($"dying-{round}", 2);
            Acquire($"closing-{round}", 1);
            partition.ReleaseAll($"closing-{round}", time.NowMs);
            foreach (var batch in Acquire("staying", 100))
            {
                Acknowledge("staying", batch, AcknowledgeType.Accept);
            }

            Ask((shard, turn) => shard.Write(turn, lasting, partition.TakeChanges()));

            // The state of another group, whose topic is deleted without a word.
            Ask((shard, turn) => shard.Initialize(turn, lasting with { GroupId = $"of-{round}" }, 1, 0));
            runner.RunForAll((shard, turn, id) =>
                shard.DeleteIfOrphaned(turn, SharePartitionKey.Parse(id)!.Value, hasTopic: id == lasting.ToString()));
            log.Flush();
        });

        Assert.InRange(partition.StartOffset, records.EndOffset - 10, records.EndOffset);

        List<StateBatch> Acquire(string member, int count) =>
            partition.Acquire(member, new(count, int.MaxValue, true), records, time.NowMs);

        void Acknowledge(string member, StateBatch batch, AcknowledgeType type) => Assert.Equal(
            ErrorCode.None,
            partition.Acknowledge(member, [new(batch.FirstOffset, batch.LastOffset, type)], time.NowMs));

        void Ask(Func<ShareStateShard, Turn, ShareStateAnswer> decide)
        {
            List<ErrorCode> errors = [];
            runner.Run((shard, turn) => turn.Answer(one => errors.Add(one.Error), decide(shard, turn)), errors.Add);
            log.Flush();
            Assert.Equal([ErrorCode.None], errors);
        }
    }
}
