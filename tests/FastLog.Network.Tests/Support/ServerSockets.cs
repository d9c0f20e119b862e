using System.Runtime.CompilerServices;

namespace FastLog.Network.Tests.Support;

/// <summary>These tests wait for sockets as a server does. Those of the broker and the client leave it to the runtime.
/// </summary>
internal static class ServerSockets
{
    [ModuleInitializer]
    internal static void Use() => SocketCompletions.RunInline();
}
