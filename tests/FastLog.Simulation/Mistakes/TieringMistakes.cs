using FastLog.Simulation.Brokers;
using FastLog.Tiering.Objects;

namespace FastLog.Simulation.Mistakes;

/// <summary>Local retention does not wait for the upload.</summary>
internal sealed class RetentionBeforeUpload : BrokerMistake
{
    public override void OnDone(NodeMachine broker)
    {
        foreach (var replica in broker.Replicas!.Replicas)
        {
            replica.Log.TieredEndOffset = replica.HighWatermark;
        }
    }
}

/// <summary>Segments are uploaded without their producer snapshots.</summary>
internal sealed class UploadWithoutProducers : BrokerMistake
{
    public override void Provoke(Provocations faults) => faults.TakeTurns();

    public override byte[] Upload(string name, byte[] bytes) =>
        name.EndsWith(ObjectNames.Indexes, StringComparison.Ordinal)
            ? (SegmentIndexes.Decode(bytes) with { ProducerSnapshot = default }).Encode()
            : bytes;
}

/// <summary>Whoever deletes a segment forgets its indexes.</summary>
internal sealed class IndexesLeftBehind : BrokerMistake
{
    public override bool Deletes(string name) => !name.EndsWith(ObjectNames.Indexes, StringComparison.Ordinal);
}
