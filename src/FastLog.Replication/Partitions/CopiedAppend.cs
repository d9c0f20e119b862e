using System.Buffers;
using FastLog.Protocol;

namespace FastLog.Replication.Partitions;

/// <summary>An append of the broker's own. If it has to wait, it keeps a copy of its records.</summary>
/// <param name="onDone">Is told the outcome.</param>
/// <param name="check">Says why the batch is refused when its turn has come; null for no check.</param>
internal sealed class CopiedAppend(Action<AppendOutcome> onDone, Func<ErrorCode>? check = null) : LeaderAppend
{
    private byte[] _copy = [];

    public override bool IsRefused(out AppendOutcome refusal)
    {
        refusal = new(check?.Invoke() ?? ErrorCode.None);
        return refusal.Error != ErrorCode.None;
    }

    public override void OnQueued()
    {
        var sizeInBytes = (int)Records.Length;
        _copy = ArrayPool<byte>.Shared.Rent(sizeInBytes);
        Records.CopyTo(_copy);
        Records = new(_copy, 0, sizeInBytes);
    }

    public override void OnDone(in AppendOutcome outcome) => onDone(outcome);

    public override void OnReleased() => ArrayPool<byte>.Shared.Return(_copy);
}
