using FastLog.Network;

namespace FastLog.Broker.Producers;

/// <summary>A connection as a writer of one disk. While it is held, its requests wait in its socket.</summary>
public sealed class DiskWriter(DiskIntake intake, ResponseQueue queue) : FairShares.Writer
{
    public DiskIntake Intake => intake;

    public override void OnHeld() => queue.Mute();

    public override void OnReleased() => queue.Unmute();
}
