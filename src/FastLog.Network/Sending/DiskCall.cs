using System.Diagnostics.CodeAnalysis;
using System.Threading.Tasks.Sources;
using FastLog.Platform;

namespace FastLog.Network;

/// <summary>
/// Makes one call of a sending loop on a thread of the file's disk. The loop goes on upon that thread, but no longer as
/// the disk's work. Each loop has one of its own, so a call allocates nothing.
/// </summary>
internal sealed class DiskCall : IDiskWork, IValueTaskSource<int>
{
    private static readonly Lazy<DiskExecutor> UnknownDisk = new(() => new("other files"));

    private ManualResetValueTaskSourceCore<int> _core;
    private (RegionCall Call, FileRegion Region, long Offset, int BytesMax) _asked;
    private int _bytes;
    private Exception? _failure;

    /// <summary>Reads or sends bytes of a region, and says how many. It must not wait for the peer.</summary>
    public delegate int RegionCall(FileRegion region, long offset, int bytesMax);

    /// <exception cref="IOException">The disk hangs, so its queue takes no more.</exception>
    public ValueTask<int> RunAsync(RegionCall call, FileRegion region, long offset, int bytesMax)
    {
        var disk = region.Disk ?? UnknownDisk.Value;
        if (disk.IsHanging(region.DiskClass))
        {
            throw new IOException($"cannot send the fetched records: the disk of {disk.Path} does not answer");
        }

        (_asked, _failure) = ((call, region, offset, bytesMax), null);
        _core.Reset();
        disk.Queue(region.DiskClass, this);
        return new(this, _core.Version);
    }

    [SuppressMessage("Design", "CA1031", Justification = "The sending loop is handed every failure.")]
    void IDiskWork.Run()
    {
        try
        {
            _bytes = _asked.Call(_asked.Region, _asked.Offset, _asked.BytesMax);
        }
        catch (Exception failure)
        {
            _failure = failure;
        }
    }

    void IDiskWork.Finish()
    {
        if (_failure is null)
        {
            _core.SetResult(_bytes);
        }
        else
        {
            _core.SetException(_failure);
        }
    }

    int IValueTaskSource<int>.GetResult(short token) => _core.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<int>.GetStatus(short token) => _core.GetStatus(token);

    void IValueTaskSource<int>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);
}
