using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Connecting;

namespace FastLog.Replication;

/// <summary>Fetches over a connection to another node.</summary>
internal class LeaderConnection(NodeConnection connection, short fetchVersion) : ILeaderConnection
{
    // More than this is not checked and written on the thread that watches the sockets.
    private const int LongAnswerBytes = 4 * 1024 * 1024;

    public short FetchVersion => fetchVersion;

    public bool IsOpen => connection.IsOpen;

    public virtual async ValueTask<IDisposable> FetchAsync(FetchRequest request, FetchResponse response)
    {
        var frame = await connection.SendAsync(request, fetchVersion).ConfigureAwait(false);
        if (frame.Payload.Length > LongAnswerBytes)
        {
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        }

        try
        {
            connection.Decode(frame, response, fetchVersion);
            return frame;
        }
        catch
        {
            frame.Dispose();
            throw;
        }
    }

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
