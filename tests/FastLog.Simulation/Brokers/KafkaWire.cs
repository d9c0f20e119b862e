using FastLog.Protocol;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;

namespace FastLog.Simulation.Brokers;

/// <summary>Carries requests and answers between machines as the bytes that Kafka's messages are.</summary>
internal sealed class KafkaWire(SimulatedNetwork network, BrokerMistake mistake)
{
    /// <summary>Asks another machine.</summary>
    /// <param name="caller">Who asks.</param>
    /// <param name="callee">Who is asked.</param>
    /// <param name="receive">What the callee does with the request; it is given the way to answer, and answers null
    /// when nobody listens there.</param>
    /// <param name="request">The request; what becomes of it afterwards does not matter.</param>
    /// <param name="timeoutMs">When the caller gives up.</param>
    /// <returns>The answer; null when none came.</returns>
    public async Task<TResponse?> AskAsync<TResponse>(
        SimulatedMachine caller,
        SimulatedMachine callee,
        Action<IRequest, Action<IResponse?>> receive,
        IRequest<TResponse> request,
        int timeoutMs)
        where TResponse : class, IResponse, new()
    {
        mistake.Ask(caller, request);
        var api = request.ApiKey;
        var version = ApiCatalog.Get(api).MaxSentVersion;
        var asked = request.ToArray(version);
        var answered = await network.CallAsync<byte[]>(caller, callee, timeoutMs, answer =>
        {
            var received = ApiCatalog.CreateRequest(api);
            received.DecodeFrom(asked, version);
            receive(received, given => answer(given?.ToArray(version)));
        });
        if (answered is null)
        {
            return null;
        }

        var response = new TResponse();
        response.DecodeFrom(answered, version);
        return response;
    }
}
