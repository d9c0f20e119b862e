using System.Buffers.Binary;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;

namespace FastLog.Simulation.Brokers;

/// <summary>
/// Shows the requests of one connection to the checks and to the planted mistake. To its followers, every third run of
/// a broker is a release that knows nothing of streaming, as during an upgrade or its reversal.
/// </summary>
internal sealed class WireTap(BrokerCluster cluster, SimulatedMachine caller, NodeMachine callee, int port)
{
    private readonly Dictionary<int, RequestHeader> _fetches = [];
    private bool _isOlder;

    public byte[] OnRequest(byte[] frame)
    {
        var isFetch = (ApiKey)BinaryPrimitives.ReadInt16BigEndian(frame) == ApiKey.Fetch;
        if (isFetch && port == NodeMachine.ControllerPort)
        {
            return frame;
        }

        if (isFetch && caller is NodeMachine follower && cluster.Nodes.Contains(follower))
        {
            cluster.Synced.OnFetchSent(follower);
            _isOlder = (callee.Id + callee.BootsCount) % 3 == 0;
        }

        if (!_isOlder && cluster.Mistake == BrokerMistake.None)
        {
            return frame;
        }

        var (header, request) = Frames.ReadRequest(frame);
        cluster.Mistake.Ask(caller, request);
        if (request is FetchRequest { IsReport: false } && (_isOlder || cluster.Mistake is SentForSynced))
        {
            _fetches.Add(header.CorrelationId, header);
        }

        if (_isOlder && request is FetchRequest fetch)
        {
            fetch.Streams = false;
            foreach (var partition in fetch.Topics.SelectMany(topic => topic.Partitions))
            {
                partition.DurableOffset = -1;
            }
        }

        return Frames.Write(header, request);
    }

    public byte[] OnResponse(byte[] frame)
    {
        if (!_fetches.Remove(BinaryPrimitives.ReadInt32BigEndian(frame), out var header))
        {
            return frame;
        }

        var response = Frames.ReadResponse<FetchResponse>(header, frame);
        (cluster.Mistake as SentForSynced)?.OnAnswer(callee, caller.Id, response);
        response.HasMore &= !_isOlder;
        return Frames.Write(header, response);
    }
}
