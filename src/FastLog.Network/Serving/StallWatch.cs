using Microsoft.Extensions.Logging;

namespace FastLog.Network;

/// <summary>Closes a connection that stands still with memory that others wait for, and marks a slow sender.</summary>
internal sealed class StallWatch(Connection connection, ServingContext context)
{
    private const int StillSecondsMax = 5;

    /// <summary>A sender that takes so long for one request does not keep a place ahead of others.</summary>
    private const int SlowSeconds = 2;

    private Standstill _holding, _arriving, _receiving, _sending;

    /// <summary>Called once a second by one timer, while anybody waits.</summary>
    public void Look(in Shortage shortage)
    {
        var (admission, queue, claim) = (connection.Admission, connection.Queue, connection.Admission.Claim);
        var holdsRequest = claim.ReservedBytes > 0 && !admission.IsWaitingForOthers;
        var holdsAnswers =
            queue.IsSending && admission.Bytes >= BlockPool.SmallBytes + context.Options.RequestOverheadBytes;
        if (_holding.CountSeconds(holdsRequest, claim.Number) >= SlowSeconds)
        {
            claim.IsSlow = true;
            claim.Budget?.LetNewerPass(claim);
        }

        // Otherwise a crowd of slow senders would keep the place taken, one after the other.
        if (_arriving.CountSeconds(claim.IsOpen, claim.Number) >= StillSecondsMax)
        {
            claim.IsOld = true;
        }

        var isRequestInTheWay =
            holdsRequest && (claim.Budget == context.Arrivals ? shortage.OfArrivals : shortage.OfOtherArrivals);
        var areAnswersInTheWay = holdsAnswers && (queue.IsSendingWrite ? shortage.OfWrites : shortage.OfBudget);

        // A short request holds little, so each small block of it is progress enough.
        var progress = claim.GrantsCount
            + (claim.SizeBytes <= BlockPool.MediumBytes ? connection.BytesReceived / BlockPool.SmallBytes : 0);
        if (_receiving.CountSeconds(isRequestInTheWay, progress) >= StillSecondsMax)
        {
            Close("finish its request");
        }
        else if (_sending.CountSeconds(areAnswersInTheWay, connection.BytesSent) >= StillSecondsMax)
        {
            Close("read its responses");
        }
    }

    private void Close(string what) => connection.Close(
        $"it did not {what} for {StillSecondsMax} seconds while others waited for the memory "
            + "(queued.max.request.bytes)",
        LogLevel.Warning,
        null);

    /// <summary>Counts the looks in a row at which something held, and a figure of progress stayed the same.</summary>
    private struct Standstill
    {
        private long _progress;
        private int _seconds;

        public int CountSeconds(bool holds, long progress)
        {
            _seconds = holds && progress == _progress ? _seconds + 1 : 0;
            _progress = progress;
            return _seconds;
        }
    }
}
