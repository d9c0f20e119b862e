using System.Net;
using System.Net.Sockets;
using FastLog.Configs;
using FastLog.Network;
using Microsoft.Extensions.Logging;

namespace FastLog.Hosting;

/// <summary>
/// Waits until the host names in a node's listeners lead to this machine. A container often starts before its name is
/// published, or while the name still has the address of the container before it.
/// </summary>
/// <param name="log">Hears which name is waited for.</param>
/// <param name="time">The clock.</param>
internal sealed class ListenerHosts(ILogger log, TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    /// <summary>Throws a <see cref="SocketException"/> for a host that cannot be listened on.</summary>
    public Action<string> Check { get; init; } = static host =>
    {
        foreach (var socket in BoundSockets.Listen(host, port: 0, backlog: 1))
        {
            socket.Dispose();
        }
    };

    /// <summary>Returns when all can be listened on.</summary>
    /// <exception cref="IOException">One cannot, and initial.broker.registration.timeout.ms is over.</exception>
    public async Task WaitAsync(BrokerConfig config, CancellationToken cancellation)
    {
        var startedAt = time.GetTimestamp();
        var waitMsMax = config.InitialBrokerRegistrationTimeoutMs;
        foreach (var host in NamesIn(config))
        {
            for (var isFirst = true; FindProblem(host) is { } problem; isFirst = false)
            {
                if (time.GetElapsedTime(startedAt).TotalMilliseconds >= waitMsMax)
                {
                    throw new IOException(
                        $"cannot listen on {host}: {problem}, after waiting {waitMsMax} ms "
                        + "(initial.broker.registration.timeout.ms)");
                }

                if (isFirst)
                {
                    log.LogWarning("Cannot listen on {Host} yet: {Problem}; waiting for it", host, problem);
                }

                await Task.Delay(Pause, time, cancellation).ConfigureAwait(false);
            }
        }
    }

    private static HashSet<string> NamesIn(BrokerConfig config)
    {
        HashSet<string> hosts =
        [
            .. config.Listeners.Select(listener => listener.Host),
            .. config.ControllerListeners.Select(listener => listener.Host),
            .. config.AllHttpListeners.Select(listener => listener.Host),
        ];
        hosts.RemoveWhere(host => host is "" or "localhost" || IPAddress.TryParse(host, out _));
        return hosts;
    }

    private string? FindProblem(string host)
    {
        try
        {
            Check(host);
            return null;
        }
        catch (SocketException failure)
        {
            return failure.SocketErrorCode == SocketError.AddressNotAvailable
                ? "the name has no address of this machine"
                : $"the name does not resolve ({failure.Message})";
        }
    }
}
