using FastLog.Metadata.Control;
using FastLog.Protocol.Messages;

namespace FastLog.Cluster.Failover;

/// <content>Disks that are full, or much slower than those of the other nodes.</content>
internal sealed partial class FailureDetector
{
    private const long HangingSyncMs = 1_200;
    private const long HangingForMs = 800;
    private const long SlowForMs = 5_000;
    private const int SlowFactor = 8;
    private const int StillSlowFactor = 2;

    private static bool HasSlowMetadata(Peer peer) =>
        peer.Pulse.Disks.Any(reading => reading.HoldsMetadata
            && peer.Disks.GetValueOrDefault(reading.DirectoryId) is { IsSlow: true });

    // A slow voter is needed while the quick ones are no majority.
    private bool IsSlowAndSpare(Peer peer) =>
        HasSlowMetadata(peer)
        && 2 * _peers.Values.Count(other => other.Member.IsVoter && IsFresh(other) && !HasSlowMetadata(other))
            > _members.Count(member => member.IsVoter);

    private void JudgeDisks(long passedMs)
    {
        foreach (var peer in _peers.Values.Where(IsFresh))
        {
            peer.SyncPeakMs.Note(peer.Pulse.Disks.Select(disk => disk.SyncMs).DefaultIfEmpty().Max(), _nowMs);
            peer.MetadataPeakMs.Note(peer.Pulse.Disks.FirstOrDefault(disk => disk.HoldsMetadata)?.SyncMs ?? 0, _nowMs);
        }

        foreach (var peer in _peers.Values)
        {
            // A directory that has failed is the controller's business.
            foreach (var id in peer.Disks.Keys.Except(peer.Pulse.Disks.Select(disk => disk.DirectoryId)).ToList())
            {
                peer.Disks.Remove(id);
            }

            foreach (var reading in peer.Pulse.Disks)
            {
                if (!peer.Disks.TryGetValue(reading.DirectoryId, out var disk))
                {
                    peer.Disks[reading.DirectoryId] = disk = new PeerDisk();
                }

                JudgeDisk(peer, disk, reading, passedMs);
            }
        }
    }

    private void JudgeDisk(Peer peer, PeerDisk disk, NodePulse.DiskReading reading, long passedMs)
    {
        var isKnown = peer.SilentMs < PatienceMs;
        if (!isKnown || reading.IsBusy
            || !IsSlowerThanOthers(peer, reading.SyncMs, disk.IsSlow ? StillSlowFactor : SlowFactor))
        {
            (disk.SlowForMs, disk.IsSlow) = (0, false);
        }
        else if (IsFresh(peer))
        {
            disk.SlowForMs += passedMs;
            disk.IsSlow |=
                disk.SlowForMs >= (times.LagMsMax ?? (reading.SyncMs >= HangingSyncMs ? HangingForMs : SlowForMs));
        }

        // Without its metadata log a node cannot follow new leaders in its other directories either.
        var ailment = disk.IsSlow
            ? OfDisk(AilmentKind.SlowDisk, reading.HoldsMetadata ? null : reading.DirectoryId)
            : isKnown && reading.IsFull ? OfDisk(AilmentKind.FullDisk, reading.DirectoryId) : null;
        disk.Probation.Follow(ailment, _nowMs);

        Ailment OfDisk(AilmentKind kind, Guid? directoryId) =>
            NewAilment(peer, kind) with { DirectoryId = directoryId, Path = reading.Path };
    }

    // Brokers are compared with brokers: a controller's disk has little to do. When most are slow, nobody is.
    private bool IsSlowerThanOthers(Peer peer, long syncMs, int factor)
    {
        if (syncMs < DiskGauge.SlowMs)
        {
            return false;
        }

        var quickerCount = _peers.Values.Count(other => other != peer
            && IsAlike(other.Member)
            && IsFresh(other)
            && other.Pulse.Disks.Count > 0
            && other.Pulse.Disks.All(disk => disk.SyncMs >= 0)
            && other.SyncPeakMs.At(_nowMs) * factor <= syncMs);
        return quickerCount > 0 && 2 * quickerCount >= _members.Count(IsAlike);

        bool IsAlike(Member member) => peer.Member.IsServing ? member.IsServing : member.IsVoter;
    }
}
