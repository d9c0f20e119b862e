using System.Runtime.CompilerServices;
using FastLog.Broker.Delayed;
using FastLog.Broker.Requests;
using FastLog.Platform;

namespace FastLog.Broker.Producers;

/// <summary>The <see cref="DiskIntake"/> of each disk of a broker.</summary>
public sealed class DiskIntakes(TimerWheel wheel, int backoffMs, bool hasSeveralDisks)
{
    private readonly ConditionalWeakTable<DiskExecutor, DiskIntake> _intakes = [];

    /// <summary>Finds the writer of a request's connection. One request of a connection calls it at a time.</summary>
    public DiskWriter WriterOf(in RequestContext context, DiskExecutor disk)
    {
        var writers = context.State.Writers;
        foreach (var writer in writers)
        {
            if (writer.Intake.Disk == disk)
            {
                return writer;
            }
        }

        writers.Add(new DiskWriter(_intakes.GetValue(disk, Create), context.Connection.Admission));
        return writers[^1];
    }

    private DiskIntake Create(DiskExecutor disk)
    {
        var intake = new DiskIntake(disk, wheel, new IntakeWindow(backoffMs), hasSeveralDisks);
        disk.Committed += intake.OnCommitted;
        return intake;
    }
}
