using FastLog.Broker.Coordinators;
using FastLog.Broker.Topics;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Broker.Schemas;

/// <summary>The way to the leader of <c>_schemas</c>, and what this broker does as that leader.</summary>
/// <param name="context">The broker.</param>
/// <param name="topics">Knows how the topic is to be created.</param>
/// <param name="channel">Reaches the controller.</param>
internal sealed class SchemaTopic(CoordinatorContext context, TopicCreation topics, IControllerChannel channel)
    : ISchemaTopic
{
    private const int TimeoutMs = 10_000;
    private const int ReadBytesMax = 1 << 20;

    // A busy registry on the leader's own node would else overtake the others for as long as it is busy.
    private const int YieldMs = 20;

    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(TimeoutMs);

    private readonly Lock _appending = new();
    private long _overtakenCount;

    public bool Exists => Topic is not null;

    private TopicImage? Topic => context.Node.Image.FindTopic(InternalTopics.Schemas);

    public async Task<SchemaTopicAnswer> ReadAsync(long offset) =>
        Topic is { } topic ? await AskAsync(topic, offset, default).ConfigureAwait(false)
        : await CreateAsync().ConfigureAwait(false);

    public async Task<SchemaTopicAnswer> AppendAsync(Guid topicId, long endOffset, ReadOnlyMemory<byte> batch) =>
        Topic is not { } topic || topic.Id != topicId ? new(SchemaTopicAnswer.Overtaken)
        : topic.Mirror is { IsCopying: true } ? new(ErrorCode.PolicyViolation)
        : await AskAsync(topic, endOffset, batch).ConfigureAwait(false);

    /// <summary>Answers a call of this broker or another one.</summary>
    public Task<DescribeClusterResponse> AnswerAsync(DescribeClusterRequest call)
    {
        // The request's bytes are gone when this returns.
        var batch = call.SchemaBatch.ToArray();
        return NodeEnvironment.Current.Run(async () =>
            context.Node.Replicas.Find(call.SchemaTopicId, 0) is not { Topic: InternalTopics.Schemas } partition
                ? Refuse(ErrorCode.NotLeaderOrFollower)
            : batch.Length == 0 ? await ReadHereAsync(partition, call.SchemaOffset).ConfigureAwait(false)
            : await AppendHereAsync(partition, call.SchemaOffset, batch).ConfigureAwait(false));
    }

    private static DescribeClusterResponse Refuse(ErrorCode error, string? message = null) =>
        new() { ErrorCode = error, ErrorMessage = message };

    private static DescribeClusterResponse Read(Partition partition, long offset)
    {
        // A new leader's high watermark may still be below what the one before has acknowledged.
        if (!partition.HasCommittedEpoch)
        {
            return Refuse(ErrorCode.OffsetNotAvailable);
        }

        var read = partition.Read(
            Math.Max(offset, partition.LogStartOffset), ReadBytesMax, ReadIsolation.ReadUncommitted, true);
        if (read.Error is not (ErrorCode.None or ErrorCode.OffsetOutOfRange))
        {
            return Refuse(read.Error);
        }

        try
        {
            var batches = new byte[read.SizeInBytes];
            read.CopyTo(batches);
            return new DescribeClusterResponse { SchemaBatches = batches, SchemaEndOffset = read.EndOffset };
        }
        catch (IOException e)
        {
            return Refuse(ErrorCode.KafkaStorageError, e.Message);
        }
    }

    private async Task<DescribeClusterResponse> ReadHereAsync(Partition partition, long offset)
    {
        try
        {
            // Most calls only ask whether there is anything new, which even a leader with a hanging disk can tell.
            using var access = DiskAccess.MemoryOnly();
            return Read(partition, offset);
        }
        catch (NeedsDiskException)
        {
            if (partition.Disk.IsHanging(DiskClass.Replica))
            {
                return Refuse(ErrorCode.KafkaStorageError, "the disk of its leader does not respond");
            }
        }

        var read = partition.Disk.RunAsync(DiskClass.Replica, () => Read(partition, offset));
        return await context.WaitAsync(read, TimeoutMs).ConfigureAwait(false)
            ? await read.ConfigureAwait(false)
            : Refuse(ErrorCode.RequestTimedOut);
    }

    private async Task<DescribeClusterResponse> AppendHereAsync(Partition partition, long endOffset, byte[] batch)
    {
        if (partition.Settings is not { IsCompacted: true, IsDeleted: false })
        {
            return Refuse(
                ErrorCode.InvalidConfig, "retention would delete its schemas: set its cleanup.policy to compact");
        }

        Task<ErrorCode> replicated;
        lock (_appending)
        {
            // When this returns, the batch is in the log, or queued before all that come later.
            replicated = partition.ReplicateAsync(
                batch,
                AppendOrigin.Client,
                guard: null,
                () => partition.EndOffsetFor(ReadIsolation.LogEnd) == endOffset
                    ? ErrorCode.None
                    : SchemaTopicAnswer.Overtaken,
                Timeout,
                context.Time,
                context.Background,
                context.Stopping);
        }

        var error = await replicated.ConfigureAwait(false);
        if (error == SchemaTopicAnswer.Overtaken)
        {
            Interlocked.Increment(ref _overtakenCount);
        }
        else if (Interlocked.Exchange(ref _overtakenCount, 0) > 0)
        {
            await context.PauseAsync(YieldMs).ConfigureAwait(false);
        }

        return new DescribeClusterResponse { ErrorCode = error };
    }

    private async Task<SchemaTopicAnswer> AskAsync(TopicImage topic, long offset, ReadOnlyMemory<byte> batch)
    {
        var leader = topic.Partitions[0].Leader;
        if (topic.PartitionsCount > 1)
        {
            return new(ErrorCode.InvalidConfig, $"it has {topic.PartitionsCount} partitions, and must have one");
        }

        if (context.Node.Image.FindBroker(leader) is { KnowsSchemas: false })
        {
            return new(
                ErrorCode.UnsupportedVersion,
                $"its leader, broker {leader}, runs Kafka or an earlier FastLog: upgrade it, or move the leadership");
        }

        var call = new DescribeClusterRequest { SchemaTopicId = topic.Id, SchemaOffset = offset, SchemaBatch = batch };
        var question = new Question<DescribeClusterResponse, DescribeClusterResponse>(
            () => AnswerAsync(call),
            () => call,
            // An older broker skips the fields, and describes the cluster.
            response => response.Brokers.Count == 0 ? response : Refuse(ErrorCode.NotLeaderOrFollower),
            error => Refuse(error == ErrorCode.CoordinatorNotAvailable ? ErrorCode.LeaderNotAvailable : error),
            TimeoutMs);
        var answer = await context.AskLeaderAsync(leader, [new TopicPartition(topic.Name, 0)], question)
            .ConfigureAwait(false);
        return new SchemaTopicAnswer(answer.ErrorCode, answer.ErrorMessage)
        {
            TopicId = topic.Id,
            Origin = topic.Mirror,
            Batches = answer.SchemaBatches,
            EndOffset = answer.SchemaEndOffset,
        };
    }

    /// <returns>A retriable error: the next attempt finds the topic, or creates it.</returns>
    private async Task<SchemaTopicAnswer> CreateAsync()
    {
        var request = new CreateTopicsRequest { Topics = { topics.Describe(InternalTopics.Schemas) } };
        try
        {
            var created = await channel.SendAsync(request, Timeout, context.Stopping).ConfigureAwait(false);
            return new(ErrorCode.LeaderNotAvailable, created.Topics[0].ErrorMessage);
        }
        catch (TimeoutException e)
        {
            return new(ErrorCode.LeaderNotAvailable, e.Message);
        }
    }
}
