using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Threading.Tasks.Sources;
using FastLog.Network;
using FastLog.Platform;
using FastLog.Protocol.Messages;
using FastLog.Security.Connecting;
using Microsoft.Extensions.ObjectPool;

namespace FastLog.Replication.Following;

/// <summary>
/// Waits for the frame that answers a fetch, and decodes it. An async method would allocate its state for each fetch,
/// or find it in a pool only on the thread that has left it there. Pooled.
/// </summary>
internal sealed class ArrivingAnswer : IValueTaskSource<IDisposable>, IThreadPoolWorkItem
{
    // More than this is not checked and written on the thread that watches the sockets.
    private const int LongAnswerBytes = 4 * 1024 * 1024;

    private static readonly ObjectPool<ArrivingAnswer> Spare = ObjectPools.Of(() => new ArrivingAnswer(), keptMax: 256);

    private readonly Action _onReceived;
    private ManualResetValueTaskSourceCore<IDisposable> _decoded;
    private ConfiguredValueTaskAwaitable<ResponseFrame>.ConfiguredValueTaskAwaiter _received;
    private (NodeConnection Connection, FetchResponse Response, short Version) _fetch;
    private ResponseFrame? _frame;

    private ArrivingAnswer() => _onReceived = OnReceived;

    /// <inheritdoc cref="ILeaderConnection.FetchAsync"/>
    [SuppressMessage("Reliability", "CA2012", Justification = "OnReceived consumes the awaiter once.")]
    public static ValueTask<IDisposable> FetchAsync(
        NodeConnection connection, FetchRequest request, FetchResponse response, short version)
    {
        var answer = Spare.Get();
        var decoded = new ValueTask<IDisposable>(answer, answer._decoded.Version);
        answer._fetch = (connection, response, version);
        answer._received = connection.SendAsync(request, version).ConfigureAwait(false).GetAwaiter();
        if (answer._received.IsCompleted)
        {
            answer.OnReceived();
        }
        else
        {
            answer._received.UnsafeOnCompleted(answer._onReceived);
        }

        return decoded;
    }

    public IDisposable GetResult(short token)
    {
        try
        {
            return _decoded.GetResult(token);
        }
        finally
        {
            (_fetch, _frame, _received) = (default, null, default);
            _decoded.Reset();
            Spare.Return(this);
        }
    }

    public ValueTaskSourceStatus GetStatus(short token) => _decoded.GetStatus(token);

    public void OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _decoded.OnCompleted(continuation, state, token, flags);

    void IThreadPoolWorkItem.Execute() => OnReceived();

    [SuppressMessage("Design", "CA1031", Justification = "Whatever it is belongs to whoever awaits the answer.")]
    private void OnReceived()
    {
        try
        {
            if (_frame is null && (_frame = _received.GetResult()).Payload.Length > LongAnswerBytes)
            {
                NodeEnvironment.Current.Queue(this);
                return;
            }

            _fetch.Connection.Decode(_frame, _fetch.Response, _fetch.Version);
        }
        catch (Exception failure)
        {
            _frame?.Dispose();
            _decoded.SetException(failure);
            return;
        }

        _decoded.SetResult(_frame);
    }
}
