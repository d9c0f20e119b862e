namespace FastLog.Coordination;

/// <summary>A way of assigning that a member of a classic group supports, such as "range".</summary>
/// <param name="Name">Its name.</param>
/// <param name="Metadata">What the member says to it: for consumers a version and a subscription.</param>
public readonly record struct ClassicMemberProtocol(string Name, ReadOnlyMemory<byte> Metadata)
{
    /// <summary>The first protocol of each name. A name that is repeated would count as another supporter.</summary>
    internal static ClassicMemberProtocol[] Distinct(IEnumerable<ClassicMemberProtocol> protocols) =>
        [.. protocols.DistinctBy(static protocol => protocol.Name, StringComparer.Ordinal)];

    /// <summary>Whether both lists say the same in the same order, byte by byte.</summary>
    internal static bool AreSame(IReadOnlyList<ClassicMemberProtocol> some, IReadOnlyList<ClassicMemberProtocol> others)
    {
        if (some.Count != others.Count)
        {
            return false;
        }

        for (var i = 0; i < some.Count; i++)
        {
            if (some[i].Name != others[i].Name || !some[i].Metadata.Span.SequenceEqual(others[i].Metadata.Span))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>
    /// The protocol that gets the most votes: each member votes for the first of its protocols that all members
    /// support. If several get as many, the one that was voted for first wins. Null if no protocol is supported by
    /// all.
    /// </summary>
    internal static string? Vote(IReadOnlyCollection<IReadOnlyList<ClassicMemberProtocol>> voters)
    {
        var supporters = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var protocols in voters)
        {
            foreach (var protocol in protocols)
            {
                supporters[protocol.Name] = supporters.GetValueOrDefault(protocol.Name) + 1;
            }
        }

        var votes = new Dictionary<string, int>(StringComparer.Ordinal);
        string? winner = null;
        foreach (var protocols in voters)
        {
            foreach (var protocol in protocols)
            {
                if (supporters[protocol.Name] == voters.Count)
                {
                    var count = votes[protocol.Name] = votes.GetValueOrDefault(protocol.Name) + 1;
                    winner = winner is null || count > votes[winner] ? protocol.Name : winner;
                    break;
                }
            }
        }

        return winner;
    }
}
