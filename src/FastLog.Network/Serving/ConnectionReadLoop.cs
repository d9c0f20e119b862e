using System.Buffers;
using System.IO.Pipelines;
using FastLog.Protocol;
using FastLog.Records;
using Microsoft.Extensions.Logging;

namespace FastLog.Network;

/// <summary>Reads the frames of one connection and hands them to the processor, one pass per receive.</summary>
internal sealed class ConnectionReadLoop(Connection connection, ServingContext context, TransportPipeReader reader)
{
    /// <summary>A long frame reserves at most so many bytes ahead.</summary>
    private const int ArrivalStepBytes = BlockPool.LargestPooledBytes;

    /// <summary>After so many bytes since it last began to wait, the loop leaves its thread to other
    /// connections.</summary>
    private const long FairShareBytes = 256 * 1024;

    /// <summary>The first two bytes of a TLS handshake, which look like those of a large size.</summary>
    private const int TlsHandshake = 0x1603;

    /// <summary>So much of a frame tells what kind of request it is.</summary>
    private const int HeadBytes = FrameDecoder.SizeFieldBytes + sizeof(short);

    private readonly ResponseQueue _queue = connection.Queue;
    private readonly ArrivalBudget.Claim _claim = new(connection.Queue.WakeReader);
    private readonly ReadAhead _readAhead = new(context.ReceiveBuffers, reader);
    private readonly FairnessYield _yield = new() { YieldsInPool = true };
    private long _turnStartBytes;
    private long _countedBytes;
    private long _partialBytes;
    private int _needed = 1;
    private NetworkMetrics? _metrics;
    private long _passStarted;

    public long BytesReceived => reader.BytesReceived;

    /// <summary>What the long frame that is arriving holds.</summary>
    public ArrivalBudget.Claim Claim => _claim;

    private enum PassEnd
    {
        NeedsBytes,
        MustWait,
        Stop,
    }

    /// <summary>Runs until the peer closes, the connection drains or something is wrong.</summary>
    public async Task RunAsync()
    {
        while (true)
        {
            if (connection.LoginRequestBytesMax is null)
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
                await _yield;
            }

            if (result.IsCanceled)
            {
                return;
            }

            ReadOnlySequence<byte> buffer = result.Buffer;
            PassEnd end = RunPass(ref buffer);
            if (end == PassEnd.MustWait)
            {
                reader.AdvanceTo(buffer.Start);
                // The request that waits has arrived, so the next read must not insist on further bytes.
                _needed = 1;
                await _queue.WaitToGoOnAsync().ConfigureAwait(false);
                continue;
            }

            reader.AdvanceTo(buffer.Start, buffer.End);
            if (end == PassEnd.Stop || result.IsCompleted)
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
        _claim.Budget?.Release(_claim);
        _queue.Budget.Release(_partialBytes);
        _partialBytes = 0;
    }

    private PassEnd RunPass(ref ReadOnlySequence<byte> buffer)
    {
        int requests = 0;
        _metrics = context.Metrics;
        _passStarted = _metrics?.Now() ?? 0;
        using var woken = FollowUp.OfferForWoken();
        _queue.BeginPass();
        try
        {
            PassEnd end = TakeFrames(ref buffer, ref requests);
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

    private PassEnd TakeFrames(ref ReadOnlySequence<byte> buffer, ref int requests)
    {
        while (true)
        {
            // A frame that is charged already stays with the budget that it was charged to.
            if (_partialBytes == 0)
            {
                connection.LiftLoginBounds();
            }

            ReadOnlySequence<byte> rest = buffer;
            int bytesMax = connection.LoginRequestBytesMax ?? context.Options.SocketRequestBytesMax;
            FrameStatus status = FrameDecoder.TryTake(
                ref rest, bytesMax, out ReadOnlySequence<byte> frame, out int sizeBytes);
            if (status == FrameStatus.BadSize)
            {
                connection.Drain(
                    $"a request cannot have {sizeBytes} bytes: 0 to {bytesMax} are allowed "
                        + (connection.LoginRequestBytesMax is null ? "(socket.request.max.bytes)" : "before the login")
                        + (sizeBytes >> 16 == TlsHandshake ? "; the client speaks TLS, this listener does not" : ""),
                    LogLevel.Warning,
                    null);
                return PassEnd.Stop;
            }

            if (status == FrameStatus.Incomplete)
            {
                return AwaitRest(buffer, sizeBytes);
            }

            PendingResponse response = context.RentResponse();
            Admission admission = _queue.TryAdd(
                response, context.Processor.StreamOf(frame), frame.Length, _partialBytes, _claim.IsOpen);
            if (admission != Admission.Admitted)
            {
                context.Recycle(response);
                return EndOf(admission);
            }

            _partialBytes = 0;
            requests++;
            long? sentBytes = _queue.IsSending ? null : connection.BytesSent;
            bool goesOn = Process(frame, response);
            connection.QuickAcks.OnRequest(frame.Length, _queue.MayOverlap, sentBytes);
            _claim.Budget?.Release(_claim);
            if (!goesOn)
            {
                return PassEnd.Stop;
            }

            buffer = rest;
        }
    }

    /// <summary>Notes what the unfinished frame takes and how many bytes are worth waking up for.</summary>
    private PassEnd AwaitRest(in ReadOnlySequence<byte> arrived, int sizeBytes)
    {
        var arrivedBytes = arrived.Length;
        _needed = FrameDecoder.SizeFieldBytes + sizeBytes;
        if (sizeBytes <= BlockPool.SmallBytes)
        {
            return PassEnd.NeedsBytes;
        }

        if (connection.LoginRequestBytesMax is not null)
        {
            return ChargeStranger(sizeBytes);
        }

        if (!_claim.IsOpen)
        {
            if (sizeBytes <= BlockPool.MediumBytes && _readAhead.TryBegin())
            {
                return PassEnd.NeedsBytes;
            }

            if (arrivedBytes < HeadBytes)
            {
                _needed = HeadBytes;
                return PassEnd.NeedsBytes;
            }

            var stream = context.Writes is null
                ? null
                : context.Processor.StreamOf(arrived.Slice(FrameDecoder.SizeFieldBytes));
            if (_queue.TryBegin(stream, bytes: null) is not Admission.Admitted and var refusal)
            {
                return EndOf(refusal);
            }

            var isOfNode = connection.Kind == PeerKind.Node;
            var isApart = (isOfNode || context.Writes is not null) && stream is not { IsOfWrites: true }
                && sizeBytes <= context.OtherArrivals.RequestBytesMax;
            (isApart ? context.OtherArrivals : context.Arrivals).Open(_claim, sizeBytes, isApart && isOfNode);
        }

        // In steps that grow with what has arrived: announcing much reserves little.
        long stepBytes = Math.Clamp(3 * arrivedBytes, BlockPool.SmallBytes, ArrivalStepBytes);
        _needed = (int)Math.Min(_needed, arrivedBytes + stepBytes);
        return EndOf(_queue.TryReserve(_claim, arrivedBytes, _needed));
    }

    /// <summary>Whoever has not logged in yet is charged for all of a request as soon as he announces it: there may be
    /// thousands of him.</summary>
    private PassEnd ChargeStranger(int sizeBytes)
    {
        Admission admission = _partialBytes > 0 ? Admission.Admitted : _queue.TryBegin(null, sizeBytes);
        _partialBytes = admission == Admission.Admitted ? sizeBytes : 0;
        return EndOf(admission);
    }

    private static PassEnd EndOf(Admission admission) => admission switch
    {
        Admission.Admitted => PassEnd.NeedsBytes,
        Admission.Wait => PassEnd.MustWait,
        _ => PassEnd.Stop,
    };

    /// <summary>Hands one frame, which was admitted, to the processor.</summary>
    private bool Process(in ReadOnlySequence<byte> frame, PendingResponse response)
    {
        if (_passStarted != 0)
        {
            response.Times.Begin(_metrics!.Of(frame), _passStarted);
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
