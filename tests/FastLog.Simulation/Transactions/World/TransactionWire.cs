using System.Buffers.Binary;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Transactions.World;

/// <summary>What a history of transactions does to the frames of one connection.</summary>
internal sealed class TransactionWire(TransactionWorld history)
{
    private readonly Dictionary<int, RequestHeader> _markers = [];

    public void Attach(SimulatedConnection connection)
    {
        connection.Peer.Admits = frame => connection.IsOpen || MayComeLate(Frames.ReadRequest(frame).Request);
        if (history.Mistake == PlantedMistake.ForgottenMarkers)
        {
            var (onRequest, onResponse) = (connection.Tap!, connection.Peer.Tap!);
            connection.Tap = frame => NoteMarkers(onRequest(frame));
            connection.Peer.Tap = frame => HideRefusals(onResponse(frame));
        }
    }

    // Kafka's protocol does not protect a producer that keeps its epoch from a request that was given up and arrives
    // in its next transaction (KIP-890).
    private bool MayComeLate(IRequest request) => !history.Book.ProducersKeepingEpoch.Overlaps(request switch
    {
        WriteTxnMarkersRequest write => write.Markers.Select(marker => marker.ProducerId),
        EndTxnRequest end => [end.ProducerId],
        TxnOffsetCommitRequest commit => [commit.ProducerId],
        AddPartitionsToTxnRequest { Transactions.Count: 0 } add => [add.V3AndBelowProducerId],
        _ => [],
    });

    private byte[] NoteMarkers(byte[] frame)
    {
        if (Frames.ReadRequest(frame) is (var header, WriteTxnMarkersRequest))
        {
            _markers.Add(header.CorrelationId, header);
        }

        return frame;
    }

    private byte[] HideRefusals(byte[] frame)
    {
        if (!_markers.Remove(BinaryPrimitives.ReadInt32BigEndian(frame), out var header))
        {
            return frame;
        }

        var response = Frames.ReadResponse<WriteTxnMarkersResponse>(header, frame);
        foreach (var partition in response.Markers.SelectMany(one => one.Topics).SelectMany(one => one.Partitions))
        {
            partition.ErrorCode = ErrorCode.None;
        }

        return Frames.Write(header, response);
    }
}
