using FastLog.Platform.Sharing;

namespace FastLog.Storage.Tests.Sharing;

/// <summary>A class of background work that reads all of its backlog from the volume, in the device's turns.</summary>
internal sealed class ModelBacklog(ModelTime time, DiskDevice device, ModelVolume volume, BacklogKind kind)
{
    /// <summary>Between two pieces a reader changes its thread twice, and asks the page cache.</summary>
    private const double GapSeconds = 0.000_3;

    private (Task<DiskTurn> Turn, int SizeInBytes)? _asked;
    private bool _isOccupied;
    private double _grownAt;

    public BacklogKind Kind => kind;

    public bool IsHarmNear { get; set; } = new Backlog(kind).IsProtective;

    /// <summary>What the class has yet to read.</summary>
    public double SizeInBytes { get; set; }

    /// <summary>The rate at which the class gets new work.</summary>
    public double InflowMegabytes { get; set; }

    /// <summary>The throttle of the class.</summary>
    public double ReadMegabytesMax { get; set; } = double.PositiveInfinity;

    public double ReadBytes { get; private set; }

    /// <summary>What the class makes of the logs that it reads.</summary>
    public Readers Readers => SizeInBytes <= 0 || kind is BacklogKind.Replicas or BacklogKind.Scrubbing ? Readers.AtTail
        : kind is BacklogKind.Consumers or BacklogKind.Followers ? Readers.Late
        : Readers.BackgroundTask;

    /// <summary>Asks for a turn, or uses the one that has come.</summary>
    public void Run()
    {
        (SizeInBytes, _grownAt) = (SizeInBytes + (InflowMegabytes * 1e6 * (time.Now - _grownAt)), time.Now);
        if (!_isOccupied && SizeInBytes > 0 && device.PieceBytesOf(kind) is var pieceBytes && SizeInBytes >= pieceBytes)
        {
            (_asked, _isOccupied) = ((device.TakeTurnAsync(kind, pieceBytes), pieceBytes), true);
        }

        if (_asked is { Turn.IsCompleted: true } asked)
        {
            _asked = null;
            Read(asked.Turn.Result, asked.SizeInBytes);
        }
    }

    private void Read(DiskTurn turn, int sizeInBytes) =>
        time.At(volume.Submit(sizeInBytes, ModelVolume.RequestsOf(sizeInBytes), time.Now), () =>
        {
            device.CountBackground(sizeInBytes);
            turn.Dispose();
            (SizeInBytes, ReadBytes) = (SizeInBytes - sizeInBytes, ReadBytes + sizeInBytes);
            time.After(GapSeconds + (sizeInBytes / ReadMegabytesMax / 1e6), () => _isOccupied = false);
        });
}
