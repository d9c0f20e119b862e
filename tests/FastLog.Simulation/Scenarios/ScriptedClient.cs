using FastLog.Protocol;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Clients;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Scenarios;

/// <summary>A client that sends only the requests that a scenario gives it.</summary>
internal sealed class ScriptedClient(SimulatedWorld world, BrokerCluster cluster) : SimulatedClient(world, cluster, 200)
{
    /// <summary>Sends a request. The task ends with the response, or with null when none came in time.</summary>
    public Task<TResponse?> SendAsync<TResponse>(int brokerId, IRequest<TResponse> request, int timeoutMs)
        where TResponse : class, IResponse, new()
    {
        var answered = new TaskCompletionSource<TResponse?>();
        Start();
        Begin(async () => answered.SetResult(await AskAsync(brokerId, request, timeoutMs: timeoutMs)));
        return answered.Task;
    }

    public void HangUp(int brokerId) => Disconnect(brokerId);

    protected override Task RunAsync() => Task.CompletedTask;
}
