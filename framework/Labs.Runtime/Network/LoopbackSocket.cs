using System.Net.Sockets;

namespace Labs.Runtime;

/// <summary>Creates sockets for outgoing connections, which fail at once if no process listens.</summary>
internal static class LoopbackSocket
{
    // SIO_TCP_INITIAL_RTO, the Windows control code that configures how a socket retries its connection attempt.
    private const int SetInitialTimeoutCode = unchecked((int)0x98000011);

    // TCP_INITIAL_RTO_PARAMETERS: 16 bits for "the usual round trip", 8 for "no retransmissions", and 8 of padding.
    private static readonly byte[] NoRetransmissions = [0xFF, 0xFF, 0xFE, 0];

    public static Socket Create()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            // Windows would repeat a refused attempt for two seconds, so each call to a killed server would use up its timeout.
            if (OperatingSystem.IsWindows())
                socket.IOControl(SetInitialTimeoutCode, NoRetransmissions, null);
        }
        catch (SocketException)
        {
            // A system without this setting still connects.
        }

        return socket;
    }
}
