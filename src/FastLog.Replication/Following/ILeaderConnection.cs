using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Replication;

/// <summary>How a follower reaches the brokers that lead.</summary>
public interface ILeaderConnector
{
    /// <summary>Connects to a broker.</summary>
    /// <exception cref="IOException">It cannot be reached.</exception>
    Task<ILeaderConnection> ConnectAsync(int brokerId, CancellationToken cancellation);
}

/// <summary>A connection to a leader. Only one that streams takes several requests at a time.</summary>
public interface ILeaderConnection : IAsyncDisposable
{
    /// <summary>Version of Fetch that both speak.</summary>
    short FetchVersion { get; }

    /// <summary>Whether it still works, as far as is known.</summary>
    bool IsOpen { get; }

    /// <summary>Fetches. The response's records lie in the frame that came, until what is returned is
    /// disposed.</summary>
    /// <exception cref="IOException">The connection was lost.</exception>
    ValueTask<IDisposable> FetchAsync(FetchRequest request, FetchResponse response);

    /// <summary>Sends a request that gets no answer. If the connection is lost, the next fetch tells of that.</summary>
    void Report(FetchRequest report);

    /// <summary>Asks for anything else.</summary>
    /// <exception cref="IOException">The connection was lost.</exception>
    Task<TResponse> RequestAsync<TResponse>(IRequest<TResponse> request, CancellationToken cancellation)
        where TResponse : class, IResponse, new();
}
