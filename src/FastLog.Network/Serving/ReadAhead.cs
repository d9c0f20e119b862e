namespace FastLog.Network;

/// <summary>Decides whether a connection may receive into large blocks, and counts them. For its read loop.</summary>
internal sealed class ReadAhead
{
    // A request may begin in one block and end in the next.
    private const int HeldBytes = 2 * BlockPool.MediumBytes;

    private readonly BufferShare _share;
    private readonly TransportPipeReader _reader;

    public ReadAhead(BufferShare share, TransportPipeReader reader)
    {
        (_share, _reader) = (share, reader);
        reader.AheadBytesMax = BlockPool.SmallBytes;
    }

    private bool IsOn => _reader.AheadBytesMax > BlockPool.SmallBytes;

    /// <summary>Has the connection read ahead, if it sends much and there is room for that.</summary>
    public bool TryBegin()
    {
        if (!IsOn && _reader.IsBusy && _share.TryTake(HeldBytes))
        {
            _reader.AheadBytesMax = BlockPool.MediumBytes;
        }

        return IsOn;
    }

    /// <summary>Follows the traffic; to be called before each read.</summary>
    public void Fit()
    {
        // The next request may be minutes away, so connections that wait for one keep half of the share at most.
        if (_reader.IsEmpty && (!_reader.IsBusy || _share.IsScarce))
        {
            End();
        }
        else
        {
            TryBegin();
        }
    }

    public void End()
    {
        if (IsOn)
        {
            _share.Return(HeldBytes);
            _reader.AheadBytesMax = BlockPool.SmallBytes;
        }
    }
}
