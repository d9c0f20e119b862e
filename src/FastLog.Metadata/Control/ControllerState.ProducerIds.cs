using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Control;

/// <content>AllocateProducerIds (KIP-730).</content>
public sealed partial class ControllerState
{
    /// <summary>How many producer ids a broker is given at a time.</summary>
    public const int ProducerIdsPerBlock = 1000;

    /// <summary>Gives a broker a block of producer ids that nobody has had.</summary>
    /// <remarks>
    /// Metadata from a backup has forgotten the latest blocks, and two producers with one id have their writes taken
    /// for each other's retries. No disk tells of an id that a client holds and has not used yet. So ids also keep up
    /// with the clock, by one block per millisecond: more than brokers ask for, and few enough for JSON's 53 bits.
    /// </remarks>
    /// <param name="image">The cluster.</param>
    /// <param name="brokerId">The broker that asks.</param>
    /// <param name="brokerEpoch">Its epoch; a run that is over gets nothing.</param>
    /// <param name="unixMs">The wall clock.</param>
    internal static Decision<ProducerIdBlock> AllocateProducerIds(
        MetadataImage image, int brokerId, long brokerEpoch, long unixMs)
    {
        ArgumentNullException.ThrowIfNull(image);
        if (CheckBroker(image, brokerId, brokerEpoch, out _) is { } error)
        {
            return Refuse(error);
        }

        var firstId = Math.Max(image.NextProducerId, unixMs * ProducerIdsPerBlock);
        if (firstId > long.MaxValue - ProducerIdsPerBlock)
        {
            return Refuse(ErrorCode.UnknownServerError);
        }

        var record = new ProducerIdsRecord
        {
            BrokerId = brokerId,
            BrokerEpoch = brokerEpoch,
            NextProducerId = firstId + ProducerIdsPerBlock,
        };
        return new Decision<ProducerIdBlock>(
            [RecordVersions.Versioned(record)],
            new ProducerIdBlock(ErrorCode.None, firstId, ProducerIdsPerBlock));
    }

    private static Decision<ProducerIdBlock> Refuse(ErrorCode error) => new([], new ProducerIdBlock(error, 0, 0));
}
