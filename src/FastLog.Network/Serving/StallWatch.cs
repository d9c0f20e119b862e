using Microsoft.Extensions.Logging;

namespace FastLog.Network;

/// <summary>Closes a connection that stands still with memory that others wait for.</summary>
internal sealed class StallWatch(Connection connection, ServingContext context)
{
    private readonly ArrivalWatch _arrivals = new();
    private Standstill _sending;

    /// <summary>Called once a second by one timer, while anybody waits.</summary>
    public void Look(in Shortage shortage)
    {
        var (admission, queue, claim) = (connection.Admission, connection.Queue, connection.Admission.Claim);
        var doOthersWait = claim.Budget == context.Arrivals ? shortage.OfArrivals : shortage.OfOtherArrivals;
        var holdsAnswers =
            queue.IsSending && admission.Bytes >= BlockPool.SmallBytes + context.Options.RequestOverheadBytes;
        var areAnswersInTheWay = holdsAnswers && (queue.IsSendingWrite ? shortage.OfWrites : shortage.OfBudget);
        if (_arrivals.IsStalled(claim, admission.IsWaitingForOthers, doOthersWait, connection.BytesReceived))
        {
            Close("finish its request");
        }
        else if (_sending.CountSeconds(areAnswersInTheWay, connection.BytesSent) >= Standstill.SecondsMax)
        {
            Close("read its responses");
        }
    }

    private void Close(string what) => connection.Close(
        $"it did not {what} for {Standstill.SecondsMax} seconds while others waited for the memory "
            + "(queued.max.request.bytes)",
        LogLevel.Warning,
        null);
}
