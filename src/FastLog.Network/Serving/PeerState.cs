using System.Net.Sockets;
using FastLog.Records;

namespace FastLog.Network;

/// <summary>Asks the kernel about the peer of a socket that nobody reads from.</summary>
internal static class PeerState
{
    // IPPROTO_TCP, TCP_INFO and TCP_ESTABLISHED of Linux; the state is the first byte of the answer.
    private const int TcpLevel = 6;
    private const int TcpInfo = 11;
    private const byte Established = 1;

    /// <summary>Whether the peer has closed or reset the connection, however much it sent before that is still unread.
    /// </summary>
    public static bool HasLeft(Socket socket)
    {
        if (!LinuxCalls.AreUsed)
        {
            return false;
        }

        Span<byte> state = stackalloc byte[1];
        try
        {
            return socket.GetRawSocketOption(TcpLevel, TcpInfo, state) == 1 && state[0] != Established;
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // Closed on this side meanwhile.
            return true;
        }
    }
}
