namespace FastLog.Cluster.Node.Lifecycle;

/// <summary>What a broker does next about its place in the cluster.</summary>
internal closed record LifecycleStep
{
    /// <summary>Register with the active controller.</summary>
    /// <param name="PreviousEpoch">The epoch up to which its logs are whole; -1 when nobody knows.</param>
    public sealed record Register(long PreviousEpoch) : LifecycleStep;

    /// <summary>Tell the controller that the broker is alive.</summary>
    /// <param name="Epoch">The broker's epoch.</param>
    /// <param name="WantsFence">Whether it cannot serve clients yet.</param>
    /// <param name="WantsShutDown">Whether it wants to stop once its leaderships have moved.</param>
    public sealed record Heartbeat(long Epoch, bool WantsFence, bool WantsShutDown) : LifecycleStep;

    /// <summary>Nothing, until a time or until something is asked of the broker.</summary>
    /// <param name="UntilMs">The time.</param>
    public sealed record Wait(long UntilMs) : LifecycleStep;

    /// <summary>Nothing any more.</summary>
    public sealed record End : LifecycleStep;
}
