using FastLog.Coordination.Runtime;

namespace FastLog.Coordination.Groups;

/// <summary>Why a group rebalances. The names go over the wire to the client's enum of the same name.</summary>
internal enum RebalanceCause
{
    Joined,
    Left,
    SessionExpired,
    TooSlow,
    MemberChanged,
    Rejoined,
    TopicsChanged,
    ProtocolChanged,
    GroupTooLarge,
    NotStored,
}

/// <summary>What began a rebalance, and which member if it was one.</summary>
internal sealed record Rebalance(
    RebalanceCause Cause, string? MemberId = null, string? ClientId = null, string? ClientHost = null)
{
    // As Kafka's clients limit it (KIP-800).
    private const int ReasonLengthMax = 255;

    /// <summary>The client's own words.</summary>
    public string? ClientReason
    {
        get;
        init => field = value is null or "" ? null : string.Concat(value.EnumerateRunes().Take(ReasonLengthMax));
    }

    public static Rebalance Of(RebalanceCause cause, ClassicMember member, string? clientReason = null) =>
        new(cause, member.Id, member.ClientId, member.ClientHost) { ClientReason = clientReason };

    /// <summary>Notes it once the turn's records are appended: they may be refused, or make the group.</summary>
    public void NoteWhenAppended(Turn turn, GroupContext context, string groupId)
    {
        var wallMs = turn.WallMs;
        turn.OnAppended(_ => context.Groups.Find(groupId)?.Rebalances.Note(wallMs, this));
    }
}
