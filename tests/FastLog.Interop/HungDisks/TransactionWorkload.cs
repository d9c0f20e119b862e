using System.Text;
using FastLog.Client;
using FastLog.Interop.Cluster;
using FastLog.Interop.Replicas;
using FastLog.Interop.Transactions;

namespace FastLog.Interop.HungDisks;

/// <summary>
/// One transactional id for each partition of a topic. A transaction has two partitions and an offset of a group, and
/// every third one is aborted.
/// </summary>
internal sealed class TransactionWorkload(ServerCluster cluster, string topic) : IWorkload
{
    private readonly Writer[] _writers =
        [.. Enumerable.Range(0, DiskStand.Partitions).Select(partition => new Writer(cluster, topic, partition))];

    public IEnumerable<Lane> CreateLanes() =>
        _writers.Select(writer => new Lane("transactions", writer.Id, writer.StepAsync));

    public async Task CheckAsync()
    {
        // A new producer ends the transaction that the last one has left open.
        await Task.WhenAll(_writers.Select(writer => writer.OpenAsync(CancellationToken.None)));
        var last = await cluster.Admin.ListOffsetsAsync(Enumerable.Range(0, DiskStand.Partitions)
            .ToDictionary(partition => new TopicAndPartition(topic, partition), _ => StartPosition.Latest));
        IReadOnlyDictionary<TopicAndPartition, long> ends = last.ToDictionary(end => end.Key, end => end.Value.Offset);
        await using var reader = new CommittedReader("reader", cluster.BootstrapServers, topic, DiskStand.Partitions);
        using var deadline = new CancellationTokenSource(ServerCluster.WaitTimeMax);
        var reads = await reader.ReadAsync(Task.FromResult(ends), deadline.Token);
        var counts = reads.SelectMany(read => read.Records).CountBy(record => record.Value).ToDictionary();

        Assert.Empty(_writers.SelectMany(writer => writer.Committed).Except(counts.Keys));
        Assert.Empty(counts.Keys.Except(_writers.SelectMany(writer => writer.AskedToCommit)));
        Assert.All(counts, count => Assert.Equal(2, count.Value));
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_writers.Select(writer => writer.CloseAsync()));

    private sealed class Writer(ServerCluster cluster, string topic, int partition)
    {
        private Producer? _producer;
        private bool _isReady;

        public string Id { get; } = $"transactor-{partition}";

        public List<string> AskedToCommit { get; } = [];

        public List<string> Committed { get; } = [];

        public async Task<Producer> OpenAsync(CancellationToken stop)
        {
            await CloseAsync();
            _producer = cluster.OpenProducer(Id);
            await _producer.InitTransactionsAsync(stop);
            return _producer;
        }

        public async Task CloseAsync()
        {
            if (_producer is not null)
            {
                await _producer.AbortAsync();
            }
        }

        public async Task StepAsync(int number, CancellationToken stop)
        {
            var producer = _isReady ? _producer! : await OpenAsync(stop);
            var name = $"{Id}:{number}";
            _isReady = false;
            await producer.BeginTransactionAsync(stop);
            await Task.WhenAll(WriteAsync(partition), WriteAsync((partition + 1) % DiskStand.Partitions));
            await producer.SendOffsetsToTransactionAsync(
                new Dictionary<TopicAndPartition, OffsetAndMetadata> { [new(topic, 0)] = new(number) },
                new ConsumerGroupMetadata(Id),
                stop);
            if (number % 3 == 2)
            {
                await producer.AbortTransactionAsync(stop);
            }
            else
            {
                AskedToCommit.Add(name);
                await producer.CommitTransactionAsync(stop);
                Committed.Add(name);
            }

            _isReady = true;

            async Task WriteAsync(int to) => await producer.ProduceAsync(
                topic, new ProducerRecord { Partition = to, Value = Encoding.UTF8.GetBytes(name) }, stop);
        }
    }
}
