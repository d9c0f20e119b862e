using System.Buffers;
using FastLog.Broker.Authorization;
using FastLog.Broker.Delayed;
using FastLog.Broker.Requests;
using FastLog.Broker.Topics;
using FastLog.Broker.Transactions;
using FastLog.Metadata.Images;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Replication;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using Entry = FastLog.Protocol.Messages.ProduceResponse.PartitionProduceResponse;

namespace FastLog.Broker.Producers;

/// <summary>
/// Produce: appends each partition's batch as it arrived and answers when it is durable. Partitions get their batches
/// here, on the connection's read loop, so that the requests of one connection keep their order. The first batch of a
/// transaction waits for its coordinator in the connection's <see cref="ProduceLine"/>, and so do the produces after
/// it.
/// </summary>
public sealed partial class ProduceHandler(
    ReplicaRegistry replicas, TimerWheel wheel, LeaderHints hints, ProduceGate? gate, Func<Rivals> rivals)
    : RequestHandler
{
    /// <summary>From here on a request has the ids of topics. It gets their names here, and an empty one for an id that
    /// no topic has.</summary>
    public const short TopicIdVersionMin = 13;

    private const short AcksAll = -1;
    private const short ZstdVersionMin = 7;
    private const string AdminClientId = "__admin_client";

    private readonly OperationPool<ProduceOperation> _operations =
        new(pool => new ProduceOperation(pool, wheel, hints));

    public override ApiKey ApiKey => ApiKey.Produce;

    public override RequestStream? Stream => RequestStreams.Produces;

    /// <summary>Produces that are worked on or wait for their records to be durable.</summary>
    public int InFlightCount => _operations.RentedCount;

    /// <summary>Whether a hanging disk refuses batches at once, so that the connection goes on for others.</summary>
    public bool HasSeveralDisks { get; init; }

    /// <summary>Shares each disk among the connections that write to it.</summary>
    public DiskIntakes Intakes { get; init; } = new(wheel, backoffMs: 0, hasSeveralDisks: false);

    internal BatchOrder Order { get; } = new(wheel, rivals);

    internal override void Handle(in RequestContext context, ref MessageReader body)
    {
        var request = context.State.Produce;
        var start = body.Consumed;
        request.Decode(ref body, context.Version);
        var areAllKnown = context.Version < TopicIdVersionMin || NameTopics(request);
        var refusals = context.Access is null && areAllKnown ? null : ProduceRefusals.Find(request, context);
        var admission = request.TransactionalId is not null && gate is not null
            ? gate.Look(request, context.Version, refusals, context.State.UsualPartitions)
            : ProduceAdmission.Known;
        context.Response.Topic = request.TopicData.Count > 0 ? request.TopicData[0].Name : null;
        var produce = _operations.Rent();
        produce.Begin(context, request.Acks, request.TimeoutMs);
        produce.BeginAppends(this, isTransactional: request.TransactionalId is not null);
        (produce.Admission, produce.Refusals) = (admission, refusals);
        if (admission.MustAsk || !context.State.Line.IsEmpty)
        {
            var line = context.State.Line;
            line.HasTransactions = produce.IsTransactional || (line.HasTransactions && !line.IsEmpty);
            if (line.HasTransactions)
            {
                // The line stands for this request, and is sent away with a coordinator that hangs.
                context.State.LastApi = ApiKey.AddPartitionsToTxn;
            }

            var copy = new byte[body.Consumed - start];
            body.CopyTo(start, copy);
            PutOff(produce, Decode(copy, request, context.Version), copy.Length);
            return;
        }

        try
        {
            AppendAll(produce, request);
        }
        catch
        {
            produce.Abandon();
            throw;
        }

        if (produce.Doubted is null)
        {
            produce.End();
        }
        else
        {
            PutOff(produce, unadmitted: null, body.Consumed - start);
        }
    }

    /// <returns>Whether every id is that of a topic.</returns>
    private bool NameTopics(ProduceRequest request)
    {
        var areAllKnown = true;
        foreach (var topic in request.TopicData)
        {
            topic.Name = replicas.FindTopicName(topic.TopicId) ?? "";
            areAllKnown &= topic.Name.Length > 0;
        }

        return areAllKnown;
    }

    /// <summary>Puts a request at the end of its connection's line, and asks its coordinator meanwhile.</summary>
    private void PutOff(ProduceOperation produce, ProduceRequest? unadmitted, long bytes)
    {
        var context = produce.Context;
        var line = context.State.Line;
        line.Join(bytes);
        produce.PutOff();
        if (line.IsFull)
        {
            context.Response.HoldFollowing();
        }

        // A second request in the line shows that the client sends its partitions separately.
        var asking = produce.Admission.MustAsk
            ? gate!.AskAsync(
                produce.Admission, context.Version, line.JoinedCount == 2 ? context.State.UsualPartitions : null)
            : Task.CompletedTask;
        line.Last = HandleLaterAsync(produce, unadmitted, line.Last, asking);
    }

    /// <summary>Goes on with a request in the line. Its frame is gone then.</summary>
    private async Task HandleLaterAsync(ProduceOperation produce, ProduceRequest? unadmitted, Task before, Task asking)
    {
        var context = produce.Context;
        await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
#pragma warning disable CA1031 // Whatever goes wrong ends this one connection, with its reason in the log.
        try
        {
            if (unadmitted is not null)
            {
                await asking.ConfigureAwait(false);
                AppendAll(produce, unadmitted);
            }

            if (produce.Doubted is { } doubted)
            {
                await ValidateAsync(produce, doubted).ConfigureAwait(false);
            }
        }
        catch (Exception e)
        {
            produce.Abandon();
            context.Response.CloseConnection($"a produce failed: {e}");
            return;
        }
#pragma warning restore CA1031

        produce.End();
    }

    private static ProduceRequest Decode(byte[] body, ProduceRequest named, short version)
    {
        var request = new ProduceRequest();
        var reader = new MessageReader(body);
        request.Decode(ref reader, version);
        // Rights were checked for these names: a topic that has become known since then stays unknown.
        for (var i = 0; i < named.TopicData.Count; i++)
        {
            request.TopicData[i].Name = named.TopicData[i].Name;
        }

        return request;
    }

    private void AppendAll(ProduceOperation produce, ProduceRequest request)
    {
        var state = produce.Context.State;
        var bytesBefore = state.BatchesBytes;

        // An idle flusher would otherwise begin with the first batch, and the answer would wait for two syncs.
        using var together = OneCommit.Begin();
        foreach (var topic in request.TopicData)
        {
            // By its id, records never reach a new topic of the same name.
            var led = IsById(produce) ? replicas.FindLed(topic.TopicId) : replicas.FindLed(topic.Name);
            var topicEntry = produce.Response.Responses.Add();
            (topicEntry.Name, topicEntry.TopicId) = (topic.Name, topic.TopicId);
            foreach (var data in topic.PartitionData)
            {
                var entry = topicEntry.PartitionResponses.Add();
                entry.Index = data.Index;
                state.BatchesCount++;
                state.BatchesBytes += data.Records.SizeInBytes;
                Append(produce, topic, led.Find(data.Index), data, entry);
            }
        }

        state.Racks?.Count(produce.Context, RackPaths.Produce, state.BatchesBytes - bytesBefore, request.ClientRack);
    }

    private static bool IsById(ProduceOperation produce) => produce.Context.Version >= TopicIdVersionMin;

    private void Append(
        ProduceOperation produce,
        ProduceRequest.TopicProduceData topic,
        Partition? partition,
        ProduceRequest.PartitionProduceData data,
        Entry entry)
    {
        var (state, records) = (produce.Context.State, data.Records.Bytes);
        var isBatch = RecordBatchHeader.TryRead(records, out var header);
        var sent = new SentBatch(state.Refused, state.BatchesCount, topic.Name, data.Index, header);
        if (produce.Refusals?.Of(topic.Name) is { } ofTopic and not ErrorCode.None)
        {
            produce.Refuse(topic.Name, entry, ofTopic);
            if (isBatch && ofTopic == ErrorCode.UnknownTopicId)
            {
                Order.NoteUnknown(sent, topic.TopicId);
            }

            return;
        }

        var refusal = produce.Acks is not (0 or 1 or AcksAll) ? ErrorCode.InvalidRequiredAcks
            : partition is not null ? Refuse(produce, partition, isBatch, header)
            : IsById(produce) ? replicas.WhyMissing(topic.TopicId, data.Index)
            : replicas.WhyMissing(topic.Name, data.Index);
        refusal = refusal == ErrorCode.None ? produce.Admission.ErrorOf(partition!) : refusal;
        if (refusal != ErrorCode.None)
        {
            produce.Refuse(topic.Name, entry, refusal);
            if (isBatch)
            {
                Order.Note(sent, refusal);
            }
        }
        else if (partition!.Settings.SchemaValidation is { } asked && !IsKnownToPass(topic.Name, asked, records))
        {
            (produce.Doubted ??= []).Add(new DoubtedBatch(partition, sent, records.ToArray(), entry));
        }
        else
        {
            produce.Append(partition, sent, records, entry);
        }
    }

    private static ErrorCode Refuse(
        ProduceOperation produce, Partition partition, bool isBatch, in RecordBatchHeader header)
    {
        ref readonly var context = ref produce.Context;
        if (InternalTopics.IsInternal(partition.Topic) && context.Header.ClientId != AdminClientId)
        {
            return ErrorCode.InvalidTopicException;
        }

        if (produce.Acks != 0 && SilentLeaderNotice.Refuses(context))
        {
            return ErrorCode.NotLeaderOrFollower;
        }

        if (produce.Admission.MustAsk && partition.TurnedAway == TurnedAway.Everybody)
        {
            // A coordinator's refusal would have the producer come here again.
            LeaderHints.CloseIfTurnedAway(partition, context);
            return ErrorCode.NotLeaderOrFollower;
        }

        if (!isBatch)
        {
            // Null, nothing, or less than a header: not the one batch that there must be.
            return ErrorCode.InvalidRecord;
        }

        if (header.CompressionType == CompressionType.Zstd && context.Version < ZstdVersionMin)
        {
            return ErrorCode.UnsupportedCompressionType;
        }

        // Nobody has the right to a transaction without a name, with or without an authorizer.
        return header.IsTransactional && !produce.IsTransactional
            ? ErrorCode.TransactionalIdAuthorizationFailed
            : ErrorCode.None;
    }
}
