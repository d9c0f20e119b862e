namespace FastLog.Operations.Restarts;

/// <summary>What a rolling restart does next.</summary>
public abstract record RestartStep
{
    /// <summary>Looks at the cluster again in a moment.</summary>
    /// <param name="Progress">What is awaited, or has just been reached.</param>
    public sealed record Wait(string Progress) : RestartStep;

    /// <summary>Runs the command for a node.</summary>
    /// <param name="NodeId">The node.</param>
    /// <param name="Command">The shell command, with the node's host and id in it.</param>
    public sealed record Run(int NodeId, string Command) : RestartStep;

    /// <summary>Ends before all nodes are restarted.</summary>
    /// <param name="Trouble">What is wrong, and what to do about it.</param>
    public sealed record Halt(string Trouble) : RestartStep;

    /// <summary>Ends, because all nodes are restarted and in sync.</summary>
    public sealed record Finish : RestartStep;
}
