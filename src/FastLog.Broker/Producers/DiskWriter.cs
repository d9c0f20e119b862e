using FastLog.Network;

namespace FastLog.Broker.Producers;

/// <summary>A connection as a writer of one disk. While it is held, its requests wait in its socket.</summary>
public sealed class DiskWriter(DiskIntake intake, RequestAdmission admission) : FairShares.Writer
{
    public DiskIntake Intake => intake;

    public override void OnHeld() => admission.Mute();

    public override void OnReleased() => admission.Unmute();
}
