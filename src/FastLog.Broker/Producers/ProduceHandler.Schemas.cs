using System.Buffers;
using FastLog.Broker.Delayed;
using FastLog.Broker.Requests;
using FastLog.Broker.Schemas;
using FastLog.Broker.Transactions;
using FastLog.Configs;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using Entry = FastLog.Protocol.Messages.ProduceResponse.PartitionProduceResponse;

namespace FastLog.Broker.Producers;

/// <content>
/// Topics that ask for schema ids. An id that is unknown here may have been registered on another node a moment ago, so
/// its batch is refused only after this node has caught up. What is behind it on the connection waits.
/// </content>
internal sealed partial class ProduceHandler
{
    /// <summary>Has the validator; null where there is no registry.</summary>
    public RegistryAccess? Registry { get; init; }

    private ISchemaValidator? Validator => Registry?.FindValidator?.Invoke();

    private bool IsKnownToPass(string topic, SchemaValidation asked, in ReadOnlySequence<byte> batch) =>
        Validator is { } validator && validator.Check(topic, asked, batch) is null;

    // The connection decodes nothing else into the request meanwhile.
    private async Task ValidateLaterAsync(
        ProduceRequest request,
        RequestContext context,
        ProduceOperation operation,
        List<DoubtedBatch> doubted,
        bool failed)
    {
#pragma warning disable CA1031 // Whatever goes wrong ends this one connection, with its reason in the log.
        try
        {
            // Parsing a schema can take seconds, which the other connections of this thread must not wait.
            var problem = Validator is not { } validator ? "this broker has no schema registry running"
                : await NodeEnvironment.Current.Run(() => doubted.TrueForAll(batch => FaultsOf(batch) is null))
                    .ConfigureAwait(false)
                    ? null
                    : await validator.CatchUpAsync().ConfigureAwait(false);
            foreach (var batch in doubted)
            {
                Decide(batch, problem, context, operation);
                context.State.Traffic?.CountProduce(batch.Partition.Topic, new(batch.Bytes), batch.Entry.ErrorCode);
                failed |= batch.Entry.ErrorCode != ErrorCode.None;
            }

            Answer(request, context, operation, failed);
        }
        catch (Exception e)
        {
            context.Response.CloseConnection($"a produce failed: {e}");
        }
#pragma warning restore CA1031
    }

    private IReadOnlyList<AppendRecordError>? FaultsOf(DoubtedBatch batch) =>
        batch.Partition.Settings.SchemaValidation is { } asked
            ? Validator!.Check(batch.Partition.Topic, asked, new(batch.Bytes), mayParse: true)
            : null;

    private void Decide(DoubtedBatch batch, string? problem, in RequestContext context, ProduceOperation operation)
    {
        var (partition, header, _, admission, entry) = batch;
        var bytes = new ReadOnlySequence<byte>(batch.Bytes);
        if (problem is not null)
        {
            // Producers come again for this error, without looking for another leader.
            operation.Refuse(entry, ErrorCode.NotEnoughReplicas, $"Schema ids cannot be validated now: {problem}");
            _order.Note(context.State, partition.Topic, partition.Index, header, entry.ErrorCode);
        }
        else if (FaultsOf(batch) is { } faults)
        {
            operation.Refuse(entry, ErrorCode.InvalidRecord, faults[0].Message, faults);
        }
        else
        {
            Replicate(partition, header, bytes, context, operation, admission, entry);
        }
    }

    private sealed record DoubtedBatch(
        Partition Partition, RecordBatchHeader Header, byte[] Bytes, ProduceAdmission Admission, Entry Entry);
}
