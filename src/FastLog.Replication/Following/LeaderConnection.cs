using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Following;
using FastLog.Security.Connecting;

namespace FastLog.Replication;

/// <summary>Fetches over a connection to another node.</summary>
internal class LeaderConnection(NodeConnection connection, short fetchVersion) : ILeaderConnection
{
    public short FetchVersion => fetchVersion;

    public bool IsOpen => connection.IsOpen;

    public virtual ValueTask<IDisposable> FetchAsync(FetchRequest request, FetchResponse response) =>
        ArrivingAnswer.FetchAsync(connection, request, response, fetchVersion);

    public void Report(FetchRequest report) => _ = ReportAsync(report);

    public virtual Task<TResponse> RequestAsync<TResponse>(IRequest<TResponse> request, CancellationToken cancellation)
        where TResponse : class, IResponse, new() =>
        connection.RequestAsync(request, cancellation);

    public virtual ValueTask DisposeAsync() => connection.DisposeAsync();

    private async Task ReportAsync(FetchRequest report)
    {
        try
        {
            await connection.SendOneWayAsync(report, fetchVersion).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or InvalidOperationException)
        {
            // The session's epochs have a gap now, so the leader refuses the next fetch if it gets one.
        }
    }
}
