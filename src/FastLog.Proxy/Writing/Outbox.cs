using System.Globalization;
using FastLog.Broker.Authorization;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Proxy.Bodies;
using FastLog.Proxy.Brokers;
using Microsoft.Extensions.Logging;
using Entry = FastLog.Protocol.Messages.ProduceResponse.PartitionProduceResponse;

namespace FastLog.Proxy.Writing;

/// <summary>
/// What one caller has under way to one topic. Nothing lingers: records that come while a produce request is out share
/// the next one, so many small HTTP requests make few large batches. The writer's gate guards it.
/// </summary>
internal sealed class Outbox(RecordWriter writer, Requester who, TopicImage topic)
{
    private const int RequestBytes = 1024 * 1024;
    private const int RequestsPerLeader = 2;

    // Records without a key stay with one partition for so long, as those of Java's producer do for a batch.
    private const int StickyBytes = 64 * 1024;

    private readonly Dictionary<int, PartitionLine> _lines = [];
    private readonly Dictionary<int, Leader> _leaders = [];
    private int _stickyPartition;
    private long _stickyBytes = StickyBytes;

    private TopicImage? Topic => writer.Broker.Image.FindTopic(topic.Id);

    public void Add(TopicImage known, List<SentRecord> records, Delivery delivery)
    {
        if (_stickyBytes >= StickyBytes || known.FindPartition(_stickyPartition) is not { Leader: >= 0 })
        {
            (_stickyPartition, _stickyBytes) = (ChoosePartition(known), 0);
        }

        foreach (var record in records)
        {
            _stickyBytes += record.Partition is null ? record.SizeBytes : 0;
            var partition = record.Partition ??= _stickyPartition;
            if (!_lines.TryGetValue(partition, out var line))
            {
                _lines[partition] = line = new(partition);
                LeaderOf(known, partition).Ready.Enqueue(line);
            }

            line.Add(record, delivery);
        }

        Send();
    }

    private static int ChoosePartition(TopicImage known)
    {
        var first = Random.Shared.Next(known.PartitionsCount);
        return Enumerable.Range(first, known.PartitionsCount).Select(index => index % known.PartitionsCount)
            .FirstOrDefault(index => known.Partitions[index].Leader != PartitionImage.NoLeader, first);
    }

    private static Entry Failed(ErrorCode error, string? reason) => new() { ErrorCode = error, ErrorMessage = reason };

    private Leader LeaderOf(TopicImage known, int partition)
    {
        var id = known.FindPartition(partition)?.Leader ?? PartitionImage.NoLeader;
        return _leaders.TryGetValue(id, out var leader) ? leader : _leaders[id] = new(id);
    }

    private int BatchBytesMax()
    {
        var text = Topic?.Overrides.GetValueOrDefault("max.message.bytes")
            ?? writer.Broker.Config.Values.Get("message.max.bytes").Value;
        return int.TryParse(text, CultureInfo.InvariantCulture, out var bytes) && bytes < RequestBytes
            ? bytes
            : RequestBytes;
    }

    private void Send()
    {
        foreach (var leader in _leaders.Values)
        {
            while (leader is { Ready.Count: > 0, RequestsCount: < RequestsPerLeader })
            {
                List<PartitionLine> lines = [];
                for (var (bytes, bytesMax) = (0, BatchBytesMax());
                    bytes < RequestBytes && leader.Ready.TryDequeue(out var line);
                    bytes += line.BatchBytes)
                {
                    line.Choose(bytesMax);
                    lines.Add(line);
                }

                leader.RequestsCount++;
                _ = Task.Run(() => ProduceAsync(leader, lines));
            }
        }
    }

    private async Task ProduceAsync(Leader leader, List<PartitionLine> lines)
    {
        BrokerCalls.Answer<Dictionary<int, Entry>> answer;
#pragma warning disable CA1031 // Callers wait for these records, whatever has gone wrong.
        try
        {
            answer = await AskAsync(leader.Id, lines);
        }
        catch (Exception failure)
        {
            writer.Logger.LogError(failure, "The REST proxy failed to write to {Topic}", topic.Name);
            answer = new(null, ErrorCode.UnknownServerError, "The broker's log says why.", IsSent: true);
        }
#pragma warning restore CA1031

        List<PartitionLine>? paused = null;
        lock (writer.Gate)
        {
            leader.RequestsCount--;
            foreach (var line in lines)
            {
                var entry = answer.Result is null ? Failed(answer.Error, answer.Reason)
                    : answer.Result.GetValueOrDefault(line.Partition) ?? Failed(ErrorCode.NetworkException, null);
                if (line.Settle(entry, answer.IsSent))
                {
                    (paused ??= []).Add(line);
                }
                else
                {
                    Resume(line);
                }
            }

            Send();
        }

        if (paused is not null)
        {
            await Task.Delay(BrokerCalls.Backoff, writer.Time);
            lock (writer.Gate)
            {
                paused.ForEach(Resume);
                Send();
            }
        }
    }

    private async Task<BrokerCalls.Answer<Dictionary<int, Entry>>> AskAsync(int leader, List<PartitionLine> lines)
    {
        var data = new ProduceRequest.TopicProduceData { TopicId = topic.Id };
        foreach (var line in lines)
        {
            if ((line.Slot ??= await writer.Slots.TakeAsync(topic.Id, line.Partition)) is not { } slot)
            {
                return new(null, ErrorCode.RequestTimedOut, "The controller gives no producer id.", IsSent: false);
            }

            data.PartitionData.Add(new() { Index = line.Partition, Records = new(line.Build(slot)) });
        }

        var deadline = lines.Min(line => line.Deadline);
        int[] partitions = [.. lines.Select(line => line.Partition)];
        var timeoutMs = (int)BrokerCalls.Patience.TotalMilliseconds;
        return await writer.Calls.AskAsync(
            who,
            leader,
            new ProduceRequest { Acks = -1, TimeoutMs = timeoutMs, TopicData = { data } },
            (ProduceResponse response) => response.Responses[0].PartitionResponses.ToDictionary(entry => entry.Index),
            () => !writer.IsStopped && writer.Time.GetTimestamp() <= deadline
                && partitions.Any(partition => Topic?.FindPartition(partition)?.Leader == leader));
    }

    /// <summary>Queues a line for its present leader, or ends it.</summary>
    private void Resume(PartitionLine line)
    {
        var known = Topic;
        (ErrorCode, string)? cause = known is null ? (ErrorCode.UnknownTopicOrPartition, "The topic was deleted.")
            : writer.IsStopped ? (ErrorCode.NetworkException, "The node is stopping.")
            : null;
        line.Expire(cause is null ? writer.Time.GetTimestamp() : long.MaxValue, cause);
        if (!line.IsEmpty)
        {
            LeaderOf(known!, line.Partition).Ready.Enqueue(line);
            return;
        }

        if (line.Slot is { } slot)
        {
            writer.Slots.Return(topic.Id, line.Partition, slot);
        }

        line.Dispose();
        if (_lines.Remove(line.Partition) && _lines.Count == 0)
        {
            writer.Forget(who, topic.Id);
        }
    }

    /// <summary>The lines that wait for their turn at one broker.</summary>
    private sealed class Leader(int id)
    {
        public int Id => id;

        public Queue<PartitionLine> Ready { get; } = new();

        public int RequestsCount { get; set; }
    }
}
