using System.Buffers;
using FastLog.Broker.Schemas;
using FastLog.Configs;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using Entry = FastLog.Protocol.Messages.ProduceResponse.PartitionProduceResponse;

namespace FastLog.Broker.Producers;

/// <content>
/// Topics that ask for schema ids. An id that is unknown here may have been registered on another node a moment ago, so
/// its batch is refused only after this node has caught up. The produces behind it wait.
/// </content>
public sealed partial class ProduceHandler
{
    /// <summary>Has the validator; null where there is no registry.</summary>
    public RegistryAccess? Registry { get; init; }

    private ISchemaValidator? Validator => Registry?.FindValidator?.Invoke();

    private bool IsKnownToPass(string topic, SchemaValidation asked, in ReadOnlySequence<byte> batch) =>
        Validator is { } validator && validator.Check(topic, asked, batch) is null;

    private async Task ValidateAsync(ProduceOperation produce, List<DoubtedBatch> doubted)
    {
        // Parsing a schema can take seconds, which the other connections of this thread must not wait.
        var problem = Validator is not { } validator ? "this broker has no schema registry running"
            : await NodeEnvironment.Current.Run(() => doubted.TrueForAll(batch => FaultsOf(batch) is null))
                .ConfigureAwait(false)
                ? null
                : await validator.CatchUpAsync().ConfigureAwait(false);
        doubted.ForEach(batch => Decide(produce, batch, problem));
    }

    private IReadOnlyList<AppendRecordError>? FaultsOf(DoubtedBatch batch) =>
        batch.Partition.Settings.SchemaValidation is { } asked
            ? Validator!.Check(batch.Partition.Topic, asked, new(batch.Bytes), mayParse: true)
            : null;

    private void Decide(ProduceOperation produce, DoubtedBatch batch, string? problem)
    {
        var (partition, sent, bytes, entry) = batch;
        if (problem is not null)
        {
            // Producers come again for this error, without looking for another leader.
            produce.Refuse(
                sent.Topic, entry, ErrorCode.NotEnoughReplicas, $"Schema ids cannot be validated now: {problem}");
            Order.Note(sent, entry.ErrorCode);
        }
        else if (FaultsOf(batch) is { } faults)
        {
            produce.Refuse(sent.Topic, entry, ErrorCode.InvalidRecord, faults[0].Message, faults);
        }
        else
        {
            produce.Append(partition, sent, new(bytes), entry);
        }
    }

    internal sealed record DoubtedBatch(Partition Partition, SentBatch Sent, byte[] Bytes, Entry Entry);
}
