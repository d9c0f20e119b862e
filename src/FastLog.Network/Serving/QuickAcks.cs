namespace FastLog.Network;

/// <summary>
/// Decides when TCP is told to acknowledge at once. Once a connection has sent an answer, Linux delays its
/// acknowledgements by 40 ms, in the hope that another answer carries them. A peer with Nagle's algorithm meanwhile
/// keeps back its next short segment: the rest of a request, or the request after it.
/// </summary>
internal sealed class QuickAcks
{
    /// <summary>A jumbo frame. TCP acknowledges every second full segment by itself, so it does that for longer
    /// requests.</summary>
    public const int ShortRequestBytesMax = 9000;

    private const long Never = -1;

    // The bytes that had been sent when the last request came, if the peer may have another one behind it. At first
    // that is the end of a TLS handshake, which gets no answer.
    private long? _sentBytesAtRequest = 0;
    private long _sentBytesAtCall = Never;

    /// <summary>How often a call was due.</summary>
    public long CallsCount { get; private set; }

    /// <summary>A request has arrived.</summary>
    /// <param name="bytes">Its size.</param>
    /// <param name="mayOverlap">Whether a request behind it could begin before it is answered.</param>
    /// <param name="sentBytes">What the connection has sent so far; null while a send may have left uncounted.</param>
    public void OnRequest(long bytes, bool mayOverlap, long? sentBytes) =>
        _sentBytesAtRequest = mayOverlap && bytes <= ShortRequestBytesMax ? sentBytes : Never;

    /// <summary>The connection is about to wait for bytes. Returns whether to make the call first.</summary>
    /// <param name="isInRequest">Whether a part of a request has arrived.</param>
    /// <param name="isSending">Whether a send may have left that is not counted yet.</param>
    /// <param name="sentBytes">What the connection has sent so far; read after <paramref name="isSending"/>.</param>
    public bool TakeDue(bool isInRequest, bool isSending, long sentBytes)
    {
        var mayPeerWait = isInRequest || sentBytes == (_sentBytesAtRequest ?? sentBytes);

        // One call lasts until the next send.
        if (!mayPeerWait || (sentBytes == _sentBytesAtCall && !isSending))
        {
            return false;
        }

        _sentBytesAtCall = sentBytes;
        CallsCount++;
        return true;
    }
}
