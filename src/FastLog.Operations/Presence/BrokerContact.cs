namespace FastLog.Operations.Presence;

/// <summary>Whom a broker hears. The lists are empty for a user without Describe on the cluster.</summary>
/// <param name="NodeId">The broker.</param>
/// <param name="ControllerId">The active controller as it knows it; negative for none.</param>
/// <param name="ControllerSilenceMs">For how long no active controller has answered it.</param>
public sealed record BrokerContact(int NodeId, int ControllerId, long ControllerSilenceMs)
{
    /// <summary>The active controller answers each node twice a second.</summary>
    public const long SilenceMsUsual = 1_000;

    /// <summary>After this time voters give the active controller up.</summary>
    private const long SilenceMsMax = 2_000;

    /// <summary>Whether other brokers may lead in its place without its knowing.</summary>
    public bool MayBeReplaced { get; init; }

    public IReadOnlyList<int> VoterIds { get; init; } = [];

    /// <summary>The other nodes whose heartbeats it gets.</summary>
    public IReadOnlyList<int> HeardIds { get; init; } = [];

    /// <summary>The nodes that should send it heartbeats, and do not.</summary>
    public IReadOnlyList<int> MissedIds { get; init; } = [];

    /// <summary>Whether its metadata is current.</summary>
    public bool IsInTouch => ControllerId >= 0 && ControllerSilenceMs <= SilenceMsMax;
}
