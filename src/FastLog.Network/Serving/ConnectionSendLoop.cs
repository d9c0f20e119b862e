using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace FastLog.Network;

/// <summary>Sends the completed responses of one connection, as many as are ready in one go.</summary>
internal sealed class ConnectionSendLoop(Connection connection, ServingContext context, TransportSendBuffer output)
{
    /// <summary>At most so many responses are sent before their memory is given back.</summary>
    private const int ResponsesPerSendMax = 512;

    public long BytesSent => output.BytesSent;

    public long Sends => output.Sends;

    /// <summary>Runs until the connection is closed; never throws.</summary>
    public async Task RunAsync()
    {
        ResponseQueue queue = connection.Queue;
        while (!queue.IsClosed)
        {
            await queue.WaitForReadyAsync().ConfigureAwait(false);
            for (bool isFirst = true; queue.TakeReady(ResponsesPerSendMax) is { } ready; isFirst = false)
            {
                if (!isFirst)
                {
                    // The thread may be a flusher or watch sockets, and was lent for one send.
                    await output.Yield;
                }

                long started = connection.Watcher is null ? 0 : context.Time.GetTimestamp();
                await SendTimedAsync(ready).ConfigureAwait(false);
                Record(ready, started);
                Release(ready);
            }

            output.Release();
        }

        // Whoever waits for the connection's end goes on here, and may stop the very flusher that sent last.
        await output.Yield;
    }

    /// <summary>Sends, and notes how long that kept this thread: until the first wait for the peer, if there is
    /// one.</summary>
    private ValueTask SendTimedAsync(PendingResponse first)
    {
        if (!connection.IsSendTimed)
        {
            return SendAsync(first);
        }

        long started = context.Time.GetTimestamp();
        ValueTask sending = SendAsync(first);
        connection.AddSendTime(context.Time.GetTimestamp() - started);
        return sending;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask SendAsync(PendingResponse first)
    {
        long sentBefore = output.BytesSent;
        try
        {
            string? closeReason = null;
            for (PendingResponse? response = first; response is not null && closeReason is null; response = response.Next)
            {
                if (response.State == ResponseState.Ready)
                {
                    await output.AppendAsync(response.Frame).ConfigureAwait(false);
                }

                closeReason = response.CloseReason;
            }

            await output.FlushAsync().ConfigureAwait(false);
            if (closeReason is not null)
            {
                connection.Close(closeReason, LogLevel.Information, null);
            }
        }
#pragma warning disable CA1031 // A socket that fails in whatever way ends this connection and no other.
        catch (Exception e)
#pragma warning restore CA1031
        {
            connection.Close(e.Message, ConnectionFailure.LevelOf(e), ConnectionFailure.Trace(e));
        }

        context.Counters.CountOut(output.BytesSent - sentBefore);
    }

    /// <summary>Notes the times of what was sent in one go: one look at the clock for all of it.</summary>
    private void Record(PendingResponse first, long started)
    {
        NetworkMetrics? metrics = context.Metrics is { IsOn: true } listening ? listening : null;
        if (metrics is null && connection.Watcher is null)
        {
            return;
        }

        long sent = (metrics?.Time ?? context.Time).GetTimestamp();
        int count = 0;
        for (PendingResponse? response = first; response is not null; response = response.Next)
        {
            response.Times.MarkSent(connection.Watcher is null ? 0 : sent - started);
            response.Times.Record(sent);
            count++;
        }

        metrics?.RecordSend(count);
    }

    private void Release(PendingResponse? response)
    {
        bool drained = false;
        while (response is not null)
        {
            PendingResponse? next = response.Next;
            drained |= connection.Queue.OnReleased(response);
            connection.Recycle(response);
            response = next;
        }

        if (drained)
        {
            connection.Close("all its requests were answered");
        }
    }
}
