namespace FastLog.Network;

/// <summary>Judges the sender of one connection's arriving requests: it marks a slow one, and finds one that stands
/// still. One timer looks once a second, while anybody waits.</summary>
public sealed class ArrivalWatch
{
    /// <summary>A sender that takes so long for one request does not keep a place ahead of others.</summary>
    private const int SlowSeconds = 2;

    private Standstill _holding, _arriving, _receiving;

    /// <summary>Whether the connection is to be closed.</summary>
    /// <param name="claim">What its request has reserved.</param>
    /// <param name="isWaiting">Whether it waits for the broker, and not the broker for it.</param>
    /// <param name="doOthersWait">Whether requests wait for the budget of that claim.</param>
    /// <param name="receivedBytes">What the connection has received so far.</param>
    public bool IsStalled(ArrivalBudget.Claim claim, bool isWaiting, bool doOthersWait, long receivedBytes)
    {
        var holdsRequest = claim.ReservedBytes > 0 && !isWaiting;
        if (_holding.CountSeconds(holdsRequest, claim.Number) >= SlowSeconds)
        {
            claim.IsSlow = true;
            claim.Budget?.LetNewerPass(claim);
        }

        // Otherwise a crowd of slow senders would keep the place taken, one after the other.
        if (_arriving.CountSeconds(claim.IsOpen, claim.Number) >= Standstill.SecondsMax)
        {
            claim.IsOld = true;
        }

        // A short request holds little, so each small block of it is progress enough.
        var progress = claim.GrantsCount
            + (claim.SizeBytes <= BlockPool.MediumBytes ? receivedBytes / BlockPool.SmallBytes : 0);
        return _receiving.CountSeconds(holdsRequest && doOthersWait, progress) >= Standstill.SecondsMax;
    }
}
