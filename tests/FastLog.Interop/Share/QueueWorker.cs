using System.Diagnostics;
using System.Text;
using FastLog.Client;
using FastLog.Client.Share;

namespace FastLog.Interop.Share;

/// <summary>A worker process that prints what it takes, what it decides and what the broker confirms. After some
/// records it stops in the middle of one and waits to be killed.</summary>
internal sealed class QueueWorker(int recordsMax)
{
    public const string Command = "queue-worker";
    public const string Own = "own";
    public const string Librdkafka = "librdkafka";
    public const string Topic = "jobs";
    public const string Group = "workers";
    public const string Stuck = "stuck";
    public const int PollRecordsMax = 10;

    private int _count;

    /// <summary>Some jobs are invalid, some always fail, and some fail at their first try.</summary>
    public static AcknowledgeType Decide(int job, int deliveryCount) => (job % 50) switch
    {
        7 => AcknowledgeType.Reject,
        23 => AcknowledgeType.Release,
        _ => job % 10 == 1 && deliveryCount == 1 ? AcknowledgeType.Release : AcknowledgeType.Accept,
    };

    /// <summary>The clock is the machine's, so the times of all processes can be compared.</summary>
    public static void Tell(string what, string job, int deliveryCount) =>
        Console.WriteLine($"job {job} {deliveryCount} {what} {Stopwatch.GetTimestamp()}");

    public Task RunAsync(string client, string servers) =>
        client == Own ? RunOwnAsync(servers) : Task.Run(() => LibrdkafkaWorker.Run(servers, this));

    public AcknowledgeType Handle(string job, int deliveryCount)
    {
        Tell(QueueHistory.Taken, job, deliveryCount);
        if (++_count == recordsMax)
        {
            Console.WriteLine(Stuck);
            Thread.Sleep(Timeout.Infinite);
        }

        // The work itself.
        Thread.Sleep(2);
        var type = Decide(int.Parse(job, provider: null), deliveryCount);
        Tell($"{type}", job, deliveryCount);
        return type;
    }

    private async Task RunOwnAsync(string servers)
    {
        await using var consumer = new ShareConsumer(
            new() { BootstrapServers = servers, GroupId = Group, MaxPollRecords = PollRecordsMax }, [Topic]);
        while (true)
        {
            var records = await consumer.PollAsync(Timeout.InfiniteTimeSpan);
            foreach (var record in records)
            {
                record.Acknowledge(Handle(Encoding.UTF8.GetString(record.Value.Span), record.DeliveryCount));
            }

            try
            {
                await consumer.CommitAsync();
            }
            catch (KafkaException e)
            {
                Console.WriteLine(e.Message);
            }

            foreach (var record in records.Where(record => record.IsConfirmed))
            {
                Tell(QueueHistory.Confirmed, Encoding.UTF8.GetString(record.Value.Span), record.DeliveryCount);
            }
        }
    }
}
