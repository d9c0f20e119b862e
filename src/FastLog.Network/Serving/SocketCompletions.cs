namespace FastLog.Network;

/// <summary>Where the runtime goes on when a socket is ready: in its thread pool, or on the threads that watch the sockets.</summary>
public static class SocketCompletions
{
    private const string Variable = "DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS";

    /// <summary>
    /// Lets whoever awaits a socket go on upon the thread that saw it ready, which saves a change to a pool thread for
    /// each receive. There is one such thread per core, and it watches many sockets: work on it has to be short, so a
    /// listener moves long turns to the pool (<see cref="FairnessYield"/>). Has an effect only before the first socket
    /// of the process is made, and none if the environment has a value already.
    /// </summary>
    /// <remarks>The runtime offers no other way to say it than this variable.</remarks>
    public static void RunInline()
    {
        if (Environment.GetEnvironmentVariable(Variable) is null)
        {
            Environment.SetEnvironmentVariable(Variable, "1");
        }
    }
}
