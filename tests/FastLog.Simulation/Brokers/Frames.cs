using System.Buffers;
using FastLog.Protocol;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Brokers;

/// <summary>Kafka's messages with their headers, to and from bytes.</summary>
internal static class Frames
{
    /// <summary>Writes a request, or the response to it.</summary>
    public static byte[] Write(RequestHeader header, IMessageStruct message)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new MessageWriter(output);
        if (message is IRequest)
        {
            header.Encode(ref writer);
        }
        else
        {
            new ResponseHeader(header.CorrelationId).Encode(ref writer, (ApiKey)header.ApiKey, header.ApiVersion);
        }

        message.Encode(ref writer, header.ApiVersion);
        writer.Flush();
        return output.WrittenSpan.ToArray();
    }

    public static (RequestHeader Header, IRequest Request) ReadRequest(byte[] frame)
    {
        var reader = new MessageReader(frame);
        var header = RequestHeader.Decode(ref reader);
        var request = ApiCatalog.CreateRequest((ApiKey)header.ApiKey);
        request.Decode(ref reader, header.ApiVersion);
        return (header, request);
    }

    public static TResponse ReadResponse<TResponse>(RequestHeader asked, byte[] frame)
        where TResponse : IResponse, new()
    {
        var reader = new MessageReader(frame);
        var answered = ResponseHeader.Decode(ref reader, (ApiKey)asked.ApiKey, asked.ApiVersion);
        if (answered.CorrelationId != asked.CorrelationId)
        {
            throw new SimulationFailure($"request {asked.CorrelationId} gets the answer to {answered.CorrelationId}");
        }

        var response = new TResponse();
        response.Decode(ref reader, asked.ApiVersion);
        return response;
    }
}
