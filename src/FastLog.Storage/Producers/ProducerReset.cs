using FastLog.Records;

namespace FastLog.Storage.Producers;

/// <summary>
/// The marker behind which a log knows no producer. It ends the records of another cluster, whose producer ids mean
/// other producers here. To clients and to Kafka it aborts the empty transaction of an id that nobody is given.
/// </summary>
public static class ProducerReset
{
    /// <summary>That id.</summary>
    public const long ProducerId = long.MaxValue;

    /// <summary>Whether a batch is such a marker.</summary>
    public static bool Matches(in RecordBatchHeader header) => header is { ProducerId: ProducerId, IsControl: true };
}
