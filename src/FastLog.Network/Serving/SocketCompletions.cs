using FastLog.Network.Transport;
using FastLog.Records;

namespace FastLog.Network;

/// <summary>Where work goes on when a socket is ready: in the pool, or on the threads that watch sockets.</summary>
public static class SocketCompletions
{
    private const string Variable = "DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS";
    private const string ThreadsVariable = "DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT";

    /// <summary>
    /// Lets whoever awaits a socket go on upon the thread that saw it ready, which saves a change to a pool thread for
    /// each receive. There is one such thread per core, and it watches many sockets: work on it has to be short, so a
    /// listener moves long turns to the pool (<see cref="FairnessYield"/>). Has an effect only before the first socket
    /// of the process is made, and none if the environment switches it off.
    /// </summary>
    /// <remarks>On Linux, connections get a <see cref="SocketWatcher"/>. The runtime keeps the other sockets, such as
    /// those that accept, and offers no other way to set it up than these variables.</remarks>
    public static void RunInline()
    {
        if (Environment.GetEnvironmentVariable(Variable) is null)
        {
            Environment.SetEnvironmentVariable(Variable, "1");
        }

        if (Environment.GetEnvironmentVariable(Variable) == "1" && LinuxCalls.AreUsed)
        {
            Environment.SetEnvironmentVariable(
                ThreadsVariable, Environment.GetEnvironmentVariable(ThreadsVariable) ?? "1");
            SocketWatcher.StartAll();
        }
    }
}
