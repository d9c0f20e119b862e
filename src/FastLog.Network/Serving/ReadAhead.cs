using FastLog.Network.Transport;

namespace FastLog.Network;

/// <summary>Decides whether a connection may receive into large buffers, and counts them. For its read loop.</summary>
internal sealed class ReadAhead
{
    private readonly BufferShare _share;
    private readonly TransportPipeReader _reader;
    private readonly TransportLayer _transport;
    private int _takenBytes;

    public ReadAhead(BufferShare share, TransportPipeReader reader, TransportLayer transport)
    {
        (_share, _reader, _transport) = (share, reader, transport);
        Set(0);
    }

    /// <summary>Has the connection read ahead, if there is room for that.</summary>
    public bool TryBegin()
    {
        // A request may begin in one block and end in the next. TLS reads as much again beneath them.
        var bytes = (_transport.Encrypts ? 4 : 2) * PinnedBlockPool.MediumBytes;
        if (_takenBytes == 0 && _share.TryTake(bytes))
        {
            Set(bytes);
        }

        return _takenBytes > 0;
    }

    /// <summary>Follows the traffic; to be called before each read.</summary>
    public void Fit()
    {
        if (!_reader.IsEmpty || _transport.HoldsReadAhead)
        {
            if (_reader.IsBusy)
            {
                TryBegin();
            }
        }
        else if (!_reader.IsBusy || _share.IsScarce)
        {
            // The next request may be minutes away, so connections that wait for one keep half of the share at most.
            End();
        }
        else
        {
            TryBegin();
        }
    }

    public void End()
    {
        if (_takenBytes > 0)
        {
            _share.Return(_takenBytes);
            Set(0);
        }
    }

    private void Set(int takenBytes)
    {
        _takenBytes = takenBytes;
        _reader.AheadBytesMax = takenBytes > 0 ? PinnedBlockPool.MediumBytes : PinnedBlockPool.SmallBytes;
        _transport.AllowReadAhead(takenBytes > 0);
    }
}
