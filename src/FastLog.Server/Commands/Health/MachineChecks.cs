using System.Net;
using FastLog.Cluster.Health;
using FastLog.Configs;
using FastLog.Security;

namespace FastLog.Server.Commands.Health;

/// <summary>Judges what <see cref="Machine"/> found, and says what to change and why.</summary>
internal static class MachineChecks
{
    private const int OpenFilesMin = 100_000;
    private const int SwappinessMax = 10;
    private const double SyncMsMax = 10;

    public static HealthCheck OpenFiles(int limit) => WarnIf(
        limit < OpenFilesMin,
        "open-files",
        $"a broker started from this shell may open {limit} files",
        $"Raise the hard limit to {OpenFilesMin} (ulimit -Hn; the systemd unit sets its own): each connection takes "
        + "a descriptor, and each open segment three.");

    public static HealthCheck Swap(bool hasSwap, long? swappiness) => WarnIf(
        hasSwap && swappiness > SwappinessMax,
        "swap",
        hasSwap ? $"swap is on, and vm.swappiness is {swappiness}" : "swap is off",
        "Run 'sysctl -w vm.swappiness=1': a broker that is swapped out misses heartbeats and loses leadership of its "
        + "partitions.");

    /// <summary>The kernel cuts some of the broker's settings down to its own limits without an error.</summary>
    public static IEnumerable<HealthCheck> KernelLimits(BrokerConfig config, Func<string, long?> sysctl)
    {
        (string Setting, string Key, int Wanted)[] limits =
        [
            ("net.core.somaxconn", "socket.listen.backlog.size", config.SocketListenBacklogSize),
            ("net.core.rmem_max", "socket.receive.buffer.bytes", config.SocketReceiveBufferBytes),
            ("net.core.wmem_max", "socket.send.buffer.bytes", config.SocketSendBufferBytes),
        ];
        return from limit in limits
               let value = sysctl(limit.Setting)
               where value is not null && limit.Wanted > 0
               select WarnIf(
                   value < limit.Wanted,
                   "kernel",
                   $"{limit.Key} asks for {limit.Wanted}, and the kernel's {limit.Setting} allows {value}",
                   $"Run 'sysctl -w {limit.Setting}={limit.Wanted}': the kernel silently uses the smaller value.");
    }

    public static HealthCheck Clock(bool? isSynchronized) => WarnIf(
        isSynchronized != true,
        "clock",
        isSynchronized switch
        {
            true => "the clock is synchronized",
            false => "the clock is not synchronized",
            null => "the kernel does not say whether the clock is synchronized",
        },
        "Run chrony or systemd-timesyncd: retention, record timestamps and certificates depend on the time.");

    public static HealthCheck FileSystem(string directory, Mount mount)
    {
        const string Name = "file-system";
        var reason = $"{directory} is on {mount.Type}";
        return mount.Type switch
        {
            "tmpfs" or "ramfs" =>
                HealthCheck.Failed(Name, reason, "Put log.dirs on a disk: a reboot erases this file system."),
            "overlay" =>
                HealthCheck.Warning(
                    Name,
                    reason,
                    "Mount a volume at this directory: otherwise the data is deleted with the container."),
            "nfs" or "nfs4" or "cifs" or "smb3" or "9p" or "ceph" or "lustre" => HealthCheck.Warning(
                Name, reason, "Use a local ext4 or XFS: a network outage would take the directory offline."),
            _ when mount.Options.Any(option => option is "nobarrier" or "barrier=0") => HealthCheck.Warning(
                Name,
                $"{reason} without write barriers",
                "Mount the file system with write barriers: otherwise a power failure can lose acknowledged records "
                + "that are in the drive's cache."),
            "ext4" or "xfs" => HealthCheck.Ok(Name, reason),
            "btrfs" or "zfs" => HealthCheck.Warning(
                Name,
                reason,
                "Use ext4 or XFS: this file system copies on write, so each commit costs more writes, the broker "
                + "cannot buffer appends, and 'cluster capacity' finds no device."),
            "virtiofs" or "fuse" or "fuseblk" or ['f', 'u', 's', 'e', '.', ..] => HealthCheck.Warning(
                Name,
                reason,
                "Use a local ext4 or XFS: another program serves this file system, and a power failure loses "
                + "acknowledged records if that program ignores syncs."),
            _ => HealthCheck.Warning(
                Name,
                reason,
                "Use ext4 or XFS: FastLog is not tested on this file system, and writes to it more slowly."),
        };
    }

    /// <param name="folder">log.flush.journal.dir.</param>
    /// <param name="shared">A log directory on the same file system; null for none.</param>
    public static HealthCheck JournalDevice(string folder, string? shared) => WarnIf(
        shared is not null,
        "journal",
        shared is null ? $"{folder} is on a file system of its own" : $"{folder} is on the file system of {shared}",
        "Mount a separate device at this directory: log.flush.journal.dir gains nothing on the same disk as the logs.");

    public static HealthCheck SyncTime(string directory, IEnumerable<double> timesMs)
    {
        var sorted = timesMs.Order().ToList();
        var median = sorted[sorted.Count / 2];
        return WarnIf(
            median > SyncMsMax,
            "disk-sync",
            $"fdatasync for {directory} takes {median:F2} ms (median of {sorted.Count}, slowest {sorted[^1]:F2} ms)",
            "Use an SSD that nothing else writes to: every acknowledgement waits for one such sync.");
    }

    /// <summary>Whether a listener lets others than this machine in unchecked.</summary>
    public static HealthCheck Listener(Listener listener, BrokerConfig config, bool isPortInUse)
    {
        var protocol = listener.SecurityProtocol;
        var checksClients =
            protocol.UsesSasl() || config.Values.GetFor(listener.Name, "ssl.client.auth") == "required";
        var (state, advice) =
            IsLoopback(listener.Host) ? ("is open to this machine only", null)
            : !protocol.UsesTls() ? (
                "is open to the network without TLS",
                "Use SASL_SSL, or a firewall: anyone on the network can read the traffic"
                + (protocol.UsesSasl() ? "." : ", and connect without authentication."))
            : !checksClients ? (
                "is open to the network without authentication",
                "Use SASL_SSL, or set ssl.client.auth=required: anyone who reaches the port can connect.")
            : ("requires TLS and authentication", (string?)null);
        return WarnIf(advice is not null, "listener", $"{listener} {state}; {PortState(isPortInUse)}", advice!);
    }

    public static HealthCheck HttpListener(HttpEndPoint endPoint, BrokerConfig config, bool isPortInUse) => WarnIf(
        !IsLoopback(endPoint.Host) && config.AreMetricsOpen,
        "listener",
        $"{endPoint} is open to {(IsLoopback(endPoint.Host) ? "this machine only" : "the network")}; "
        + PortState(isPortInUse),
        $"{(config.AreMetricsAnonymous ? "Remove http.metrics.anonymous" : "Turn ACLs on")}, or use a firewall: anyone "
        + "who reaches the port sees the names of topics and groups.");

    private static string PortState(bool isInUse) =>
        isInUse ? "the port is in use, by this broker or another program" : "the port is free";

    private static bool IsLoopback(string host) =>
        host == "localhost" || (IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address));

    private static HealthCheck WarnIf(bool isAmiss, string name, string reason, string advice) =>
        isAmiss ? HealthCheck.Warning(name, reason, advice) : HealthCheck.Ok(name, reason);
}
