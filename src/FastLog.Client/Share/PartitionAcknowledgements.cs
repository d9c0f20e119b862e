namespace FastLog.Client.Share;

/// <summary>The acknowledgements that one request carries for one partition. The broker takes all or none.</summary>
internal sealed class PartitionAcknowledgements
{
    private readonly List<Acknowledgement> _items = [];
    private bool _isAscending = true;

    public void Add(in Acknowledgement item)
    {
        _isAscending &= _items.Count == 0 || _items[^1].LastOffset < item.FirstOffset;
        _items.Add(item);
    }

    /// <summary>Ascending ranges that do not overlap, as the protocol wants them.</summary>
    public List<(long FirstOffset, long LastOffset, sbyte Type)> Batches()
    {
        if (!_isAscending)
        {
            Sort();
        }

        List<(long FirstOffset, long LastOffset, sbyte Type)> batches = [];
        foreach (var item in _items)
        {
            if (batches is [.., var last] && last.Type == item.Type && last.LastOffset + 1 == item.FirstOffset)
            {
                batches[^1] = last with { LastOffset = item.LastOffset };
            }
            else
            {
                batches.Add((item.FirstOffset, item.LastOffset, item.Type));
            }
        }

        return batches;
    }

    public void Confirm()
    {
        foreach (var item in _items)
        {
            item.Record?.IsConfirmed = true;
        }
    }

    // A member can get a record again whose lock ran out, and then acknowledge both. The later delivery counts.
    private void Sort()
    {
        var sorted = _items.OrderBy(item => item.FirstOffset).ThenByDescending(item => item.Record?.DeliveryCount)
            .ToList();
        _items.Clear();
        foreach (var item in sorted)
        {
            if (_items.Count == 0 || _items[^1].LastOffset < item.FirstOffset)
            {
                _items.Add(item);
            }
        }

        _isAscending = true;
    }
}
