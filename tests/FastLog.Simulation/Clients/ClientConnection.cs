using FastLog.Protocol;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Clients;

/// <summary>A client's connection to a broker. One request without an answer ends it, with all others.</summary>
internal sealed class ClientConnection
{
    private readonly Queue<TaskCompletionSource<byte[]?>> _waiting = new();
    private readonly SimulatedConnection _connection;
    private int _requestsCount;

    public ClientConnection(SimulatedConnection connection)
    {
        _connection = connection;
        connection.Received = OnReceived;
    }

    public bool IsOpen { get; private set; } = true;

    /// <returns>The answer; null when none came, and nobody knows what became of the request.</returns>
    public async Task<TResponse?> AskAsync<TResponse>(IRequest<TResponse> request, short version, int timeoutMs)
        where TResponse : class, IResponse, new()
    {
        var header = new RequestHeader(request.ApiKey, version, ++_requestsCount, "client");
        var answered = new TaskCompletionSource<byte[]?>();
        _waiting.Enqueue(answered);
        _connection.Send(Frames.Write(header, request));
        _connection.Machine.After(timeoutMs, () =>
        {
            if (!answered.Task.IsCompleted)
            {
                OnReceived(null);
            }
        });
        return await answered.Task is { } frame ? Frames.ReadResponse<TResponse>(header, frame) : null;
    }

    public void Close() => OnReceived(null);

    private void OnReceived(byte[]? frame)
    {
        if (frame is not null)
        {
            _waiting.Dequeue().SetResult(frame);
            return;
        }

        IsOpen = false;
        _connection.Close();
        while (_waiting.TryDequeue(out var unanswered))
        {
            unanswered.SetResult(null);
        }
    }
}
