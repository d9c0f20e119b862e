using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Presence;

/// <summary>
/// Which nodes are there, and whether the metadata can be believed; asks nobody. Only the active controller can mark a
/// node as down, so without one the metadata shows all as it last was.
/// </summary>
/// <param name="Answers">Those of the brokers that have answered; at least one.</param>
public sealed record Attendance(IReadOnlyList<BrokerAnswer> Answers)
{
    private const long ElectionMsMax = 10_000;

    /// <summary>Why nobody has answered at an address, where that is known.</summary>
    public IReadOnlyDictionary<BrokerEndpoint, KafkaException> Failures { get; init; } =
        new Dictionary<BrokerEndpoint, KafkaException>();

    /// <summary>What the active controller says; null if it was not asked, or has not said.</summary>
    public QuorumDescription? Quorum { get; init; }

    /// <summary>Why it has not said.</summary>
    public KafkaException? QuorumFailure { get; init; }

    /// <summary>How often the controller has not answered through an address before. Of brokers that do not say whom
    /// they hear, nothing else shows which one is cut off.</summary>
    public IReadOnlyDictionary<BrokerEndpoint, int> QuorumTimeouts { get; init; } =
        new Dictionary<BrokerEndpoint, int>();

    /// <summary>The broker whose metadata is likeliest to be current.</summary>
    public BrokerAnswer Informant => Answers.OrderBy(answer => answer.Contact switch
    {
        { IsInTouch: true, MayBeReplaced: false } => (0, 0L),
        { IsInTouch: true } contact => (1, contact.ControllerSilenceMs),
        null => (2, 0L),
        var contact => (3, contact.ControllerSilenceMs),
    }).ThenBy(answer => QuorumTimeouts.GetValueOrDefault(answer.Endpoint)).First();

    public IReadOnlyList<BrokerDescription> Brokers => Informant.Brokers;

    /// <summary>The voters of the quorum; none if nobody has named them.</summary>
    public IReadOnlyList<int> VoterIds => Quorum is { } quorum
        ? [.. quorum.Voters.Select(voter => voter.NodeId)]
        : Contacts.OrderBy(one => one.ControllerSilenceMs).Select(one => one.VoterIds)
            .FirstOrDefault(ids => ids.Count > 0) ?? [];

    /// <summary>The voters of which nobody has a sign of life.</summary>
    public IReadOnlyList<int> MissingVoters => [.. VoterIds.Where(IsMissing).Order()];

    /// <summary>Whether so many voters are missing that the others can decide nothing. An active controller takes some
    /// seconds to notice that.</summary>
    public bool HasLostMajority => BlocksMajority(MissingVoters.Count) && (Quorum is not null || !HasFreshContact);

    /// <summary>Whether any broker that answers has current metadata, by its own word.</summary>
    public bool IsInTouch => Contacts.Any(contact => contact.IsInTouch);

    /// <summary>Whether no controller keeps the metadata of the answering brokers up to date.</summary>
    public bool IsStale => HasLostMajority || (Quorum is null && !IsInTouch
        && (QuorumFailure?.ErrorCode == ErrorCode.RequestTimedOut || HasAllContacts));

    /// <summary>Whether no controller is active, and that is more than an election, which a request can wait for.
    /// </summary>
    public bool LacksController => HasLostMajority
        || (IsStale && HasAllContacts && Contacts.All(contact => contact.ControllerSilenceMs > ElectionMsMax));

    /// <summary>Whether the active controller might add anything. An older broker may reach one that no other does.
    /// </summary>
    public bool IsWorthAskingQuorum => !(HasLostMajority && HasAllContacts);

    /// <summary>Whether voters have failed to answer the caller, and the majority depends on them. Their peers take a
    /// second to miss them.</summary>
    public bool DoubtsMajority => BlocksMajority(
        VoterIds.Count(id => IsMissing(id) || (Brokers.Any(broker => broker.NodeId == id) && !HasAnswered(id))));

    /// <summary>Whether a broker that others hear has not answered the caller. A process that was killed refuses
    /// connections at once, before its peers miss it, and until then it looks like one with a wrong address.</summary>
    public bool MayHaveJustLostBroker => BrokersThatAre(BrokerStatus.Unreached).Any(IsHeard);

    public IEnumerable<BrokerContact> Contacts => Answers.Select(answer => answer.Contact).OfType<BrokerContact>();

    private IEnumerable<(int, BrokerStatus)> Statuses => Brokers.Select(broker => (broker.NodeId, StatusOf(broker)));

    private bool HasAllContacts => Answers.All(answer => answer.Contact is not null);

    private bool HasFreshContact =>
        Contacts.Any(one => one is { ControllerId: >= 0, ControllerSilenceMs: <= BrokerContact.SilenceMsUsual });

    public bool HasAnswered(int id) => Answers.Any(answer => answer.NodeId == id);

    /// <summary>Whether any broker says that it gets the heartbeats of a node.</summary>
    public bool IsHeard(int id) => Contacts.Any(contact => contact.HeardIds.Contains(id));

    /// <summary>Whether another roll call has found the nodes as this one.</summary>
    public bool Agrees(Attendance other) =>
        other.IsStale == IsStale
        && other.MissingVoters.SequenceEqual(MissingVoters)
        && other.Statuses.SequenceEqual(Statuses);

    public BrokerStatus StatusOf(BrokerDescription broker)
    {
        var answer = Answers.FirstOrDefault(one => one.NodeId == broker.NodeId);

        // During an election all nodes lose touch for a moment, but none of them has rivals.
        var isCutOff = answer?.Contact is { IsInTouch: false } contact
            && (broker.IsFenced || contact.MayBeReplaced)
            && (IsInTouch || Quorum is not null);
        return isCutOff ? BrokerStatus.CutOff
            : broker.IsFenced ? BrokerStatus.Down
            : answer is not null ? BrokerStatus.Running
            : !IsHeard(broker.NodeId) && (IsMissed(broker.NodeId) || IsStale) ? BrokerStatus.Silent
            : BrokerStatus.Unreached;
    }

    public IReadOnlyList<int> BrokersThatAre(BrokerStatus status) =>
        [.. Brokers.Where(broker => StatusOf(broker) == status).Select(broker => broker.NodeId)];

    private bool BlocksMajority(int count) => count > 0 && 2 * (VoterIds.Count - count) <= VoterIds.Count;

    private bool IsMissed(int id) => Contacts.Any(contact => contact.MissedIds.Contains(id));

    private bool IsMissing(int id) => !HasAnswered(id) && !IsHeard(id) && !HasFetched(id) && IsMissed(id);

    // The leader's own time is its present, whatever the clock says here.
    private bool HasFetched(int id) => Quorum is { } quorum && quorum.Voters.Any(voter => voter.NodeId == id
        && (id == quorum.LeaderId
            || quorum.Voters.Max(other => other.LastFetchMs) - voter.LastFetchMs <= BrokerContact.SilenceMsUsual));
}
