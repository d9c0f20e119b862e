using System.Buffers;
using System.Buffers.Binary;
using FastLog.Protocol;

namespace FastLog.Load.Replay;

/// <summary>A request as it goes over the wire, every time.</summary>
/// <param name="Frame">Its size, header and body.</param>
/// <param name="CorrelationId">What its response begins with.</param>
/// <param name="RecordsCount">The records that it carries.</param>
internal sealed record ReplayedRequest(ReadOnlyMemory<byte> Frame, int CorrelationId, long RecordsCount)
{
    private const string ClientId = "fastlog-replay";

    public static ReplayedRequest Encode(IRequest request, short version, int correlationId, long recordsCount)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new MessageWriter(output);
        writer.WriteInt32(0);
        new RequestHeader(request.ApiKey, version, correlationId, ClientId).Encode(ref writer);
        request.Encode(ref writer, version);
        writer.Flush();
        var frame = output.WrittenSpan.ToArray();
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length - sizeof(int));
        return new ReplayedRequest(frame, correlationId, recordsCount);
    }
}
