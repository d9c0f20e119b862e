using System.Globalization;
using System.Text;
using FastLog.Broker.Coordinators;
using FastLog.Configs;
using FastLog.Coordination.Share;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Replication.Partitions;
using FastLog.Security.Authorization;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Broker.Shares;

/// <summary>Copies records that a share group has given up to its dead letter topic, as a producer with
/// acks=all.</summary>
/// <param name="groupId">The group.</param>
/// <param name="source">The partition that has the records.</param>
/// <param name="context">The broker.</param>
internal sealed class DeadLetterWriter(string groupId, Partition source, CoordinatorContext context) : IDisposable
{
    private const string HeaderPrefix = "fastlog.dead.letter.";
    private const string KafkaHeaderPrefix = "__dlq.errors.";
    private const int BatchBytesMax = 256 * 1024;
    private const int UnpackedBytesMax = 100 * 1024 * 1024;
    private const int TimeoutMs = 30_000;

    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(TimeoutMs);

    private readonly ShareLogReader _reader = new(source, ReadIsolation.ReadUncommitted);
    private readonly RecordBatchBuilder _batch = new();
    private string? _lastReason;
    private bool _isOneByOne;

    /// <summary>The offset behind the last letter that the topic refused for its own sake; others pass it.</summary>
    public long ResumeOffset { get; private set; }

    /// <summary>Whether the last write was held back because whoever asked for it lacks a right.</summary>
    public bool IsForbidden { get; private set; }

    /// <summary>Writes the first of the letters, as many as fit a batch.</summary>
    /// <param name="settings">The group's.</param>
    /// <param name="image">The metadata that they are from.</param>
    /// <param name="letters">The letters.</param>
    /// <returns>How many are done with, and how many of those the log still had. None when that failed.</returns>
    public async Task<(int DoneCount, int WrittenCount)> WriteAsync(
        ShareGroupSettings settings, MetadataImage image, List<DeadLetter> letters)
    {
        var (topic, queue) = (settings.DeadLetterTopic, settings.DeadLetterQueue);
        var reason = WhyForbidden(topic, queue, image);
        IsForbidden = reason is not null;
        reason ??= queue is null ? null : await PrepareAsync(topic, queue).ConfigureAwait(false);
        if (reason is not null)
        {
            Warn(topic, letters[0], reason);
            return (0, 0);
        }

        // After a refusal letters go alone, and compressed: the added headers may be what made one too large.
        _batch.Begin(
            compression: _isOneByOne ? CompressionType.Gzip : CompressionType.None,
            sizeMaxBytes: _isOneByOne ? 0 : BatchBytesMax);
        var doneCount = await source.Disk
            .RunAsync(DiskClass.Consumer, () => letters.TakeWhile(letter => TryAppend(letter, queue)).Count())
            .ConfigureAwait(false);
        var writtenCount = _batch.RecordsCount;
        var error = writtenCount > 0 ? await ProduceAsync(topic, _batch.Build().ToArray()).ConfigureAwait(false)
            : doneCount == 0 ? _reader.Error
            : ErrorCode.None;
        var isRefused = error is ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge or ErrorCode.InvalidRecord;
        if (isRefused && !_isOneByOne)
        {
            _isOneByOne = true;
            return await WriteAsync(settings, image, letters).ConfigureAwait(false);
        }

        if (error != ErrorCode.None)
        {
            Warn(topic, letters[0], error.Name());
        }

        ResumeOffset = isRefused ? letters[0].Offset + 1 : ResumeOffset;
        return error == ErrorCode.None ? (doneCount, writtenCount) : (0, 0);
    }

    public void Dispose()
    {
        _reader.Dispose();
        _batch.Dispose();
    }

    private static RecordHeader Header(string name, IConvertible value, string prefix = HeaderPrefix) => new(
        Encoding.UTF8.GetBytes(prefix + name),
        Encoding.UTF8.GetBytes(value.ToString(CultureInfo.InvariantCulture)));

    private void Warn(string topic, DeadLetter letter, string reason)
    {
        if (reason != _lastReason && !context.Stopping.IsCancellationRequested)
        {
            _lastReason = reason;
            context.Logger.LogWarning(
                "Share group {GroupId} cannot copy offset {Offset} of {Partition} to its dead letter topic {Topic}: "
                + "{Error}. The broker keeps the record and will retry",
                groupId, letter.Offset, source, topic, reason);
        }
    }

    /// <summary>Whoever has records copied must be allowed to read them. That is checked for each write, because a
    /// group can begin to read any topic later, and rights are taken away. Under Kafka's keys, the dead letter topic's
    /// own config stands for the right to write.</summary>
    /// <returns>Why the records must not be copied, or null.</returns>
    private string? WhyForbidden(string topic, DeadLetterQueue? queue, MetadataImage image)
    {
        return queue switch
        {
            null => Check(GroupConfig.DeadLetterTopicKey, AclOperation.Read, source.Topic)
                ?? Check(GroupConfig.DeadLetterTopicKey, AclOperation.Write, topic),
            { CopiesRecords: true } => Check(DeadLetterQueue.TopicKey, AclOperation.Read, source.Topic)
                ?? Check(DeadLetterQueue.CopyKey, AclOperation.Read, source.Topic),
            _ => null,
        };

        string? Check(string key, AclOperation operation, string name) =>
            image.ConfigAuthorOf(new(ConfigResourceType.Group, groupId), key) is { } author
            && !IsAllowed(author, operation, name)
                ? $"{author} has set {key}, and lacks {operation} on {name}. Allow that, or set the config again as "
                    + "a user who has it"
                : null;
    }

    private bool IsAllowed(string author, AclOperation operation, string topic) =>
        context.Authorizer is not { } authorizer
        || (ConfigAuthor.Parse(author) is var (principal, host) && AclOperations.Has(
            authorizer.OperationsOf(new(principal, host), AclResourceType.Topic, topic), operation));

    /// <summary>Checks a topic by Kafka's rules, and creates it where they say so.</summary>
    /// <returns>Why it takes no letters now, or null.</returns>
    private async Task<string?> PrepareAsync(string name, DeadLetterQueue queue)
    {
        var whyMissing = ErrorCode.UnknownTopicOrPartition.Name();
        if (queue.CreatesTopic && context.Node.Image.FindTopic(name) is null && queue.WhyRefused(name, null) is null)
        {
            var request = new CreateTopicsRequest { TimeoutMs = TimeoutMs };
            var wanted = request.Topics.Add();
            (wanted.Name, wanted.NumPartitions, wanted.ReplicationFactor) = (name, -1, -1);
            wanted.Configs.Add(new() { Name = DeadLetterQueue.EnableKey, Value = "true" });
            try
            {
                // As in Kafka, the broker asks with the rights that it has among brokers.
                var response = await context.Node.AskBrokerAsync(context.Node.NodeId, request, context.Stopping)
                    .ConfigureAwait(false);
                var made = response.Topics[0];
                whyMissing = made.ErrorCode == ErrorCode.None
                    ? whyMissing
                    : $"{made.ErrorMessage} ({made.ErrorCode.Name()})";
            }
            catch (Exception e) when (e is IOException or TimeoutException or OperationCanceledException)
            {
                return e.Message;
            }
        }

        var topic = context.Node.Image.FindTopic(name);
        return queue.WhyRefused(name, topic?.Overrides) ?? (topic is null ? whyMissing : null);
    }

    /// <returns>Whether the letter is in the batch, or gone from the log.</returns>
    private bool TryAppend(DeadLetter letter, DeadLetterQueue? queue)
    {
        var found = _reader.Find(letter.Offset);
        if (found is not { IsDeliverable: true } batch || batch.FirstOffset > letter.Offset)
        {
            return found is not null;
        }

        using PooledBufferWriter slice = new(), scratch = new();
        _reader.Output = slice;
        _reader.Send(letter.Offset, letter.Offset);
        foreach (var record in new RecordBatchView(slice.WrittenSpan).Records(scratch, UnpackedBytesMax))
        {
            if (record.Offset == letter.Offset)
            {
                // With its old timestamp, retention might remove it at once.
                var nowMs = context.Time.GetUtcNow().ToUnixTimeMilliseconds();
                var headers = queue is null ? HeadersOf(record, letter) : KafkaHeadersOf(letter);
                return queue is { CopiesRecords: false }
                    ? _batch.TryAppend(nowMs, default, true, default, true, headers)
                    : _batch.TryAppend(nowMs, record.Key, record.KeyIsNull, record.Value, record.ValueIsNull, headers);
            }
        }

        return true;
    }

    // Consumers may tell the two reasons apart by Kafka's words.
    private RecordHeader[] KafkaHeadersOf(DeadLetter letter) =>
    [
        Header("topic", source.Topic, KafkaHeaderPrefix),
        Header("partition", source.Index, KafkaHeaderPrefix),
        Header("offset", letter.Offset, KafkaHeaderPrefix),
        Header("group", groupId, KafkaHeaderPrefix),
        Header("delivery.count", letter.DeliveryCount, KafkaHeaderPrefix),
        Header(
            "message",
            letter.IsRejected ? "Offset rejected by client." : "Offset delivery count exceeded the threshold.",
            KafkaHeaderPrefix),
    ];

    private RecordHeader[] HeadersOf(RecordView record, DeadLetter letter)
    {
        List<RecordHeader> own = [];
        foreach (var header in record.Headers)
        {
            if (!header.KeyText.StartsWith(HeaderPrefix, StringComparison.Ordinal))
            {
                var key = header.Key.ToArray();
                own.Add(header.ValueIsNull ? new RecordHeader(key) : new RecordHeader(key, header.Value.ToArray()));
            }
        }

        return
        [
            .. own,
            Header("reason", letter.IsRejected ? "rejected" : "delivery-limit"),
            Header("delivery.count", letter.DeliveryCount),
            Header("group", groupId),
            Header("topic", source.Topic),
            Header("partition", source.Index),
            Header("offset", letter.Offset),
        ];
    }

    private async Task<ErrorCode> ProduceAsync(string name, byte[] batch)
    {
        if (context.Node.Image.FindTopic(name) is not { } topic)
        {
            return ErrorCode.UnknownTopicOrPartition;
        }

        var index = source.Index % topic.PartitionsCount;
        var data = new ProduceRequest.PartitionProduceData { Index = index, Records = new RecordsField(batch) };
        var question = new Question<ProduceResponse, ErrorCode>(
            () => context.Node.Replicas.Find(name, index) is { } partition
                ? partition.ReplicateAsync(
                    batch, AppendOrigin.Client, null, null, Timeout, context.Time, context.Background, context.Stopping)
                : Task.FromResult(context.Node.Replicas.WhyMissing(name, index)),
            () => new ProduceRequest
            {
                Acks = -1,
                TimeoutMs = TimeoutMs,
                TopicData = { new() { Name = name, PartitionData = { data } } },
            },
            response => response.Responses[0].PartitionResponses[0].ErrorCode,
            _ => ErrorCode.LeaderNotAvailable,
            TimeoutMs);
        return await context.AskLeaderAsync(new TopicPartition(name, index), question).ConfigureAwait(false);
    }
}
