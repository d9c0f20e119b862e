using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Scenarios;

namespace FastLog.LoadGen.Peers;

/// <summary>How a server that does not speak the Kafka protocol is loaded.</summary>
/// <param name="Driver">By whom.</param>
/// <param name="RecordsMax">The records of a full run: about as many as it moves in a few seconds.</param>
internal sealed record ForeignLoad(Driver Driver, long RecordsMax)
{
    /// <summary>How many records a consumer asks for at once.</summary>
    public const int FetchedRecords = 1_000;

    /// <summary>Whether a load means something without partitions, and on a server that was told to sync.</summary>
    public static bool Fits(LoadShape load) => load is { IsForRdkafka: true, PartitionsCount: 1 }
        and ({ Type: LoadType.Consume } or { Type: LoadType.Produce, IsFsync: true });
}
