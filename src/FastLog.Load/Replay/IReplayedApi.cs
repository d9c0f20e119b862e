using FastLog.Load.Loads;
using FastLog.Protocol;

namespace FastLog.Load.Replay;

/// <summary>Produce or fetch: encodes the requests that are replayed, and checks their responses.</summary>
internal interface IReplayedApi : IResponseCheck
{
    /// <summary>The requests for one leader, which are sent in turn.</summary>
    IReadOnlyList<ReplayedRequest> Encode(IReadOnlyList<PartitionExtent> partitions);
}

/// <summary>Reads the responses of a connection.</summary>
internal interface IResponseCheck
{
    /// <summary>How much of a response <see cref="Check"/> needs. The kernel drops the rest without a copy.</summary>
    int CheckedBytesMax { get; }

    /// <summary>Reads a response from behind its correlation id.</summary>
    /// <exception cref="LoadFailedException">It has an error code, or is not what the request asked for.</exception>
    /// <exception cref="ProtocolException">It is malformed.</exception>
    Moved Check(ReplayedRequest request, ref MessageReader response);
}

/// <summary>A partition and the offsets that it had when the load began.</summary>
internal readonly record struct PartitionExtent(int Index, long StartOffset, long EndOffset);

/// <summary>What one request stored or read. Bytes are those of whole batches.</summary>
internal readonly record struct Moved(long RecordsCount, long BytesCount, long BatchesCount);
