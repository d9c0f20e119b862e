using System.Buffers;
using System.IO.Pipelines;
using FastLog.Protocol;
using FastLog.Records;
using Microsoft.Extensions.Logging;

namespace FastLog.Network;

/// <summary>Reads the frames of one connection and hands them to the processor, one pass per receive.</summary>
internal sealed class ConnectionReadLoop(Connection connection, ServingContext context, TransportPipeReader reader)
{
    /// <summary>After so many bytes since it last began to wait, the loop leaves its thread to other
    /// connections.</summary>
    private const long FairShareBytes = 256 * 1024;

    /// <summary>The first two bytes of a TLS handshake, which look like those of a large size.</summary>
    private const int TlsHandshake = 0x1603;

    /// <summary>So much of a frame tells what kind of request it is.</summary>
    private const int HeadBytes = FrameDecoder.SizeFieldBytes + sizeof(short);

    private readonly ResponseQueue _queue = connection.Queue;
    private readonly RequestAdmission _admission = connection.Admission;
    private readonly ReadAhead _readAhead = new(context.ReceiveBuffers, reader);
    private readonly FairnessYield _yield = new() { YieldsInPool = true };
    private long _turnStartBytes;
    private long _countedBytes;
    private int _needed = 1;
    private NetworkMetrics? _metrics;

    // Null while nobody asks for times.
    private TimeProvider? _time;
    private long _passStarted;

    // What the next request has waited so far, and what it waits for since the last pass.
    private PhaseTimes _waited;
    private RequestPhase _waitsIn = RequestPhase.Idle;
    private long _waitStarted;

    public long BytesReceived => reader.BytesReceived;

    /// <summary>Runs until the peer closes, the connection drains or something is wrong.</summary>
    public async Task RunAsync()
    {
        while (true)
        {
            if (_admission.LoginRequestBytesMax is null)
            {
                _readAhead.Fit();
            }

            ValueTask<ReadResult> read = reader.ReadAtLeastAsync(_needed);
            if (!read.IsCompleted)
            {
                _turnStartBytes = reader.BytesReceived;
            }

            ReadResult result = await read.ConfigureAwait(false);
            if (reader.BytesReceived - _turnStartBytes > FairShareBytes)
            {
                _turnStartBytes = reader.BytesReceived;

                // The bytes are here, so a wait for a thread is not the client's doing.
                WaitIn(RequestPhase.Handling);
                await _yield;
            }

            if (result.IsCanceled)
            {
                return;
            }

            ReadOnlySequence<byte> buffer = result.Buffer;
            Verdict end = RunPass(ref buffer);
            var next = end == Verdict.Wait ? _admission.WaitsIn
                : buffer.IsEmpty ? RequestPhase.Idle
                : RequestPhase.Socket;
            WaitIn(next);
            if (end == Verdict.Wait)
            {
                reader.AdvanceTo(buffer.Start);
                // The request that waits has arrived, so the next read must not insist on further bytes.
                _needed = 1;
                await _admission.WaitAsync().ConfigureAwait(false);
                continue;
            }

            reader.AdvanceTo(buffer.Start, buffer.End);
            if (end == Verdict.Stop || result.IsCompleted)
            {
                return;
            }
        }
    }

    /// <summary>Ends a wait for bytes.</summary>
    public void Stop() => reader.CancelPendingRead();

    /// <summary>Gives up what was received of an unfinished frame. Only after the loop has ended.</summary>
    public void ReleaseBlocks()
    {
        reader.Complete();
        _readAhead.End();
        _admission.EndArrival();
    }

    private Verdict RunPass(ref ReadOnlySequence<byte> buffer)
    {
        int requests = 0;
        BeginTimes();
        using var woken = FollowUp.OfferForWoken();
        _queue.BeginPass();
        try
        {
            Verdict end = TakeFrames(ref buffer, ref requests);
            context.Processor.OnPassCompleted(connection);
            return end;
        }
        finally
        {
            _queue.EndPass();
            long received = reader.BytesReceived;
            context.Counters.CountPass(requests, received - _countedBytes);
            _countedBytes = received;
        }
    }

    private void BeginTimes()
    {
        _metrics = context.Metrics is { IsOn: true } metrics ? metrics : null;
        _time = _metrics?.Time ?? (connection.Watcher is null ? null : context.Time);
        if (_time?.GetTimestamp() is { } now)
        {
            _waited.Add(_waitsIn, now - _waitStarted);
            _passStarted = now;
        }

        // The pass works for the requests that have arrived, which is no wait of the next one.
        _waitsIn = RequestPhase.Idle;
    }

    /// <summary>From now until the next pass, the next request waits in this phase.</summary>
    private void WaitIn(RequestPhase phase)
    {
        if (phase != _waitsIn && _time?.GetTimestamp() is { } now)
        {
            _waited.Add(_waitsIn, now - _waitStarted);
            (_waitsIn, _waitStarted) = (phase, now);
        }
    }

    private Verdict TakeFrames(ref ReadOnlySequence<byte> buffer, ref int requests)
    {
        while (true)
        {
            _admission.LiftLoginBounds();
            ReadOnlySequence<byte> rest = buffer;
            int bytesMax = _admission.LoginRequestBytesMax ?? context.Options.SocketRequestBytesMax;
            FrameStatus status = FrameDecoder.TryTake(
                ref rest, bytesMax, out ReadOnlySequence<byte> frame, out int sizeBytes);
            if (status == FrameStatus.BadSize)
            {
                var reason = $"a request cannot have {sizeBytes} bytes: 0 to {bytesMax} are allowed "
                    + (_admission.LoginRequestBytesMax is null ? "(socket.request.max.bytes)" : "before the login")
                    + (sizeBytes >> 16 == TlsHandshake ? "; the client speaks TLS, this listener does not" : "");
                connection.Watcher?.OnTooLarge(connection, buffer.Slice(FrameDecoder.SizeFieldBytes), reason);
                connection.Drain(reason, LogLevel.Warning, null);
                return Verdict.Stop;
            }

            if (status == FrameStatus.Incomplete)
            {
                return AwaitRest(buffer, sizeBytes);
            }

            PendingResponse response = context.RentResponse();
            Verdict verdict = _admission.TryTake(response, context.Processor.StreamOf(frame), frame.Length);
            if (verdict != Verdict.GoOn)
            {
                context.Recycle(response);
                return verdict;
            }

            requests++;
            long? sentBytes = _queue.IsSending ? null : connection.BytesSent;
            bool goesOn = Process(frame, response);
            connection.QuickAcks.OnRequest(frame.Length, _queue.MayOverlap, sentBytes);
            _admission.EndArrival();
            if (!goesOn)
            {
                return Verdict.Stop;
            }

            buffer = rest;
        }
    }

    /// <summary>Notes what the unfinished frame takes and how many bytes are worth waking up for.</summary>
    private Verdict AwaitRest(in ReadOnlySequence<byte> arrived, int sizeBytes)
    {
        var arrivedBytes = arrived.Length;
        _needed = FrameDecoder.SizeFieldBytes + sizeBytes;
        if (sizeBytes <= BlockPool.SmallBytes)
        {
            return Verdict.GoOn;
        }

        if (_admission.LoginRequestBytesMax is not null)
        {
            return _admission.TryAnnounce(sizeBytes);
        }

        if (!_admission.Claim.IsOpen)
        {
            if (sizeBytes <= BlockPool.MediumBytes && _readAhead.TryBegin())
            {
                return Verdict.GoOn;
            }

            if (arrivedBytes < HeadBytes)
            {
                _needed = HeadBytes;
                return Verdict.GoOn;
            }

            var stream = context.Writes is null
                ? null
                : context.Processor.StreamOf(arrived.Slice(FrameDecoder.SizeFieldBytes));
            if (_admission.TryOpen(stream, sizeBytes) is not Verdict.GoOn and var refusal)
            {
                return refusal;
            }
        }

        return _admission.TryReserve(arrivedBytes, ref _needed);
    }

    /// <summary>Hands one frame, which was admitted, to the processor.</summary>
    private bool Process(in ReadOnlySequence<byte> frame, PendingResponse response)
    {
        if (_time is not null)
        {
            response.Times.Begin(_time, _metrics?.Of(frame), _passStarted, _waited);
            response.RequestBytes = frame.Length;
            _waited = default;
        }

        try
        {
            connection.Frame = frame;
            context.Processor.Process(connection, frame, response);
            return true;
        }
#pragma warning disable CA1031 // Whatever a processor throws ends this connection and no other.
        catch (Exception e)
#pragma warning restore CA1031
        {
            _queue.Abandon(response);
            string reason = e is ProtocolException ? e.Message : "request failed: " + e.Message;
            connection.Drain(reason, ConnectionFailure.LevelOf(e), ConnectionFailure.Trace(e));
            return false;
        }
    }
}
