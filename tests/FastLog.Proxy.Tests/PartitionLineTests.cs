using FastLog.Protocol;
using FastLog.Proxy.Bodies;
using FastLog.Proxy.Writing;
using FastLog.Records;
using Entry = FastLog.Protocol.Messages.ProduceResponse.PartitionProduceResponse;

namespace FastLog.Proxy.Tests;

public sealed class PartitionLineTests(ITestOutputHelper output)
{
    /// <summary>A model of a leader that loses answers, refuses for a while, and takes no record with a 0.</summary>
    [Fact]
    public void Whatever_the_leader_answers_no_record_is_stored_twice_or_out_of_order_and_each_offset_is_true()
    {
        var random = TestSeed.Begin(output);
        for (var round = 0; round < 300; round++)
        {
            using var line = new PartitionLine(0) { Slot = new(producerId: 7) };
            var (leader, records, deliveries) = (new ModelLeader(), new List<SentRecord>(), new List<Delivery>());
            for (var time = 0; time < 40 || !line.IsEmpty; time++)
            {
                if (time < 40 && random.Next(2) == 0)
                {
                    deliveries.Add(new(recordsCount: 3, deadline: time + 12));
                    for (var count = 0; count < 3; count++)
                    {
                        byte[] value = [(byte)records.Count, (byte)random.Next(15)];
                        records.Add(new() { Value = new(value, DataFormat.Binary), TimestampMs = 1 });
                        line.Add(records[^1], deliveries[^1]);
                    }
                }

                if (!line.IsEmpty)
                {
                    line.Choose(bytesMax: 300);
                    line.Settle(leader.Answer(line.Build(line.Slot!).Span, random), isSent: true);
                    line.Expire(time);
                }
            }

            Assert.All(deliveries, delivery => Assert.True(delivery.Task.IsCompleted));
            Assert.Equal(leader.Log.Distinct().Order(), leader.Log);
            Assert.All(records.Index(), one => Assert.True(one.Item.Refusal is { } refusal
                ? !leader.Log.Contains(one.Index) || refusal.Message.Contains("may have been stored")
                : leader.Log[(int)one.Item.Offset] == one.Index));
        }
    }

    private sealed class ModelLeader
    {
        private (RecordBatchHeader Header, long Offset)? _last;

        public List<int> Log { get; } = [];

        public Entry Answer(ReadOnlySpan<byte> bytes, Random random)
        {
            var fate = random.Next(8);
            if (fate < 2)
            {
                return new() { ErrorCode = fate == 0 ? ErrorCode.NotEnoughReplicas : ErrorCode.NotLeaderOrFollower };
            }

            var answer = fate == 2 ? new() { ErrorCode = ErrorCode.MessageTooLarge } : Append(new(bytes));
            return fate == 3 ? new() { ErrorCode = ErrorCode.NetworkException } : answer;
        }

        private Entry Append(RecordBatchView batch)
        {
            var (header, values, answer) = (batch.Header, new List<int>(), new Entry());
            foreach (var record in batch)
            {
                values.Add(record.Value[0]);
                if (record.Value[1] == 0)
                {
                    answer.RecordErrors.Add(new() { BatchIndex = record.OffsetDelta });
                    answer.ErrorCode = ErrorCode.InvalidRecord;
                }
            }

            var isSameEpoch = _last?.Header.ProducerEpoch == header.ProducerEpoch;
            var isDuplicate = isSameEpoch && _last!.Value.Header.BaseSequence == header.BaseSequence;
            if (answer.ErrorCode == ErrorCode.None && !isDuplicate)
            {
                Assert.Equal(isSameEpoch ? _last!.Value.Header.LastSequence + 1 : 0, header.BaseSequence);
                _last = (header, Log.Count);
                Log.AddRange(values);
            }

            answer.BaseOffset = _last?.Offset ?? -1;
            return answer;
        }
    }
}
