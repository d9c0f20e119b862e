using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Machines;
using FastLog.Storage;
using FastLog.Testing.Transactions;

namespace FastLog.Simulation.Transactions.World;

/// <summary>Writes one transaction after another, to partitions chosen by chance.</summary>
internal sealed class Writer(
    TransactionBook book,
    SimulatedWorld world,
    int id,
    string transactionalId,
    IReadOnlyList<TopicPartition> partitions)
    : TransactionClient(book, world, id)
{
    protected override async Task RunAsync()
    {
        var producer = new Producer(this, Book, transactionalId, Book.MovesEpoch(transactionalId));
        while (!Cluster.IsEnding)
        {
            if (producer.IsFenced)
            {
                // Another machine has taken the id over, and is given some time with it.
                await RestAsync(Book.Plan.ComebackMsMax);
                await producer.InitAsync();
                continue;
            }

            var transaction = producer.Begin();
            var isWhole = true;
            for (var i = World.Random.Next(1, 5); i > 0 && isWhole; i--)
            {
                var first = $"{transaction.Name}.{transaction.Records.Count}";
                isWhole = await producer.SendAsync(World.Pick(partitions), [first, .. Second(first)]);
                await RestAsync(World.Happens(0.05) ? Book.Plan.TransactionTimeoutMs * 2 : Book.Plan.SendMsMax);
            }

            await producer.EndAsync(isWhole && World.Happens(0.7));
        }
    }

    private string[] Second(string first) => World.Happens(0.3) ? [$"{first}b"] : [];
}

/// <summary>
/// Consumes a partition, writes what it makes of each record to others, and commits its offset with that.
/// </summary>
internal sealed class Processor(
    TransactionBook book,
    SimulatedWorld world,
    int id,
    string transactionalId,
    IReadOnlyList<TopicPartition> partitions)
    : TransactionClient(book, world, id)
{
    public const string Group = "processors";

    private long _fromOffset;
    private long _position;

    protected override async Task RunAsync()
    {
        var producer = new Producer(this, Book, transactionalId, Book.MovesEpoch(transactionalId));
        while (!Cluster.IsEnding)
        {
            if (producer.IsFenced)
            {
                await RestAsync(Book.Plan.ComebackMsMax);
                await producer.InitAsync();
                await GoBackAsync();
                continue;
            }

            var read = await ReadAsync($"{Group}/{Id}", TransactionWorld.Input, _position);
            if (read is null or { Records.Count: 0 })
            {
                _position = read?.ToOffset ?? _position;
                await RestAsync(50);
                continue;
            }

            Book.Reads.Add(read);
            if (await ProcessAsync(producer, read))
            {
                _fromOffset = _position = read.ToOffset;
            }
            else if (!producer.IsFenced)
            {
                await GoBackAsync();
            }
        }
    }

    private async Task<bool> ProcessAsync(Producer producer, CommittedRead read)
    {
        var transaction = producer.Begin();
        transaction.Reads.AddRange(read.Records.Select(record => record.Value));
        var isWhole = true;
        foreach (var record in read.Records)
        {
            isWhole = isWhole && await producer.SendAsync(World.Pick(partitions), $"{transaction.Name}<{record.Value}");
        }

        var range = new ProcessedRange(Group, read.Partition, _fromOffset, read.ToOffset);
        isWhole = isWhole && await producer.SendOffsetAsync(range, TransactionWorld.Input);
        return await producer.EndAsync(isWhole && World.Happens(0.9));
    }

    /// <summary>To where the group stands, once no transaction can change that any more.</summary>
    private async Task GoBackAsync()
    {
        var request = new OffsetFetchRequest { RequireStable = true };
        var group = request.Groups.Add();
        (group.GroupId, group.Topics) = (Group, new());
        var topic = group.Topics.Add();
        topic.Name = TransactionWorld.Input.Topic;
        topic.PartitionIndexes.Add(TransactionWorld.Input.Partition);
        while (true)
        {
            var answer = (await AskAsync(TransactionWorld.Offsets, request, version: 8))?.Groups[0];
            if (answer is { ErrorCode: ErrorCode.None }
                && answer.Topics[0].Partitions[0] is { ErrorCode: ErrorCode.None } found)
            {
                _fromOffset = _position = Math.Max(0, found.CommittedOffset);
                return;
            }

            await BackOffAsync(TransactionWorld.Offsets);
        }
    }
}

/// <summary>Reads partitions as a read_committed consumer, beginning anywhere.</summary>
internal sealed class LogReader(TransactionBook book, SimulatedWorld world, int id)
    : TransactionClient(book, world, id)
{
    protected override async Task RunAsync()
    {
        var positions = TransactionWorld.DataPartitions.ToDictionary(partition => partition, _ => 0L);
        while (!Cluster.IsEnding)
        {
            var partition = World.Pick(TransactionWorld.DataPartitions);
            var read = await ReadAsync($"reader/{Id}", partition, positions[partition]);
            if (read is not null)
            {
                Book.Reads.Add(read);
                positions[partition] = read.ToOffset;
            }

            await RestAsync(World.Happens(0.1) ? 1_000 : 30);
            if (World.Happens(0.02) && read is not null)
            {
                // Begins anew, in the middle of what it has seen.
                positions[partition] = World.Random.NextInt64(read.ToOffset + 1);
            }
        }
    }
}
