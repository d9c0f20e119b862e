namespace FastLog.Coordination.Share;

/// <summary>What a member says of a record; the numbers are Kafka's.</summary>
public enum AcknowledgeType
{
    /// <summary>The offset has no record.</summary>
    Gap = 0,

    /// <summary>It was handled.</summary>
    Accept = 1,

    /// <summary>It is to be delivered again.</summary>
    Release = 2,

    /// <summary>It cannot be handled, and is not to be delivered again.</summary>
    Reject = 3,

    /// <summary>The member needs more time: its lock starts anew (KIP-1222).</summary>
    Renew = 4,
}

/// <summary>What a member says of consecutive offsets.</summary>
/// <param name="FirstOffset">The first offset.</param>
/// <param name="LastOffset">The last offset, inclusive.</param>
/// <param name="Type">What it says.</param>
public readonly record struct Acknowledgement(long FirstOffset, long LastOffset, AcknowledgeType Type)
{
    /// <summary>Reads the batches of a request: each has one type for all its offsets, or one for each.</summary>
    /// <param name="batches">The batches of one partition.</param>
    /// <param name="mayRenew">Whether the request says that it renews locks.</param>
    /// <returns>Null when they overlap, are out of order, or have types that do not fit.</returns>
    public static List<Acknowledgement>? Read(
        IEnumerable<(long First, long Last, IReadOnlyList<sbyte> Types)> batches, bool mayRenew)
    {
        var typeMax = mayRenew ? AcknowledgeType.Renew : AcknowledgeType.Reject;
        List<Acknowledgement> all = [];
        foreach (var (first, last, types) in batches)
        {
            if (first <= (all.Count == 0 ? -1 : all[^1].LastOffset) || last < first || last == long.MaxValue
                || (types.Count != 1 && types.Count != last - first + 1))
            {
                return null;
            }

            for (var i = 0; i < types.Count; i++)
            {
                var next = new Acknowledgement(
                    first + i, types.Count == 1 ? last : first + i, (AcknowledgeType)types[i]);
                if (next.Type < 0 || next.Type > typeMax)
                {
                    return null;
                }

                if (all is [.., var before] && before.Type == next.Type && before.LastOffset + 1 == next.FirstOffset)
                {
                    all[^1] = before with { LastOffset = next.LastOffset };
                }
                else
                {
                    all.Add(next);
                }
            }
        }

        return all;
    }
}
