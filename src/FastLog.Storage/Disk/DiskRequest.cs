using System.Buffers;

namespace FastLog.Storage;

/// <summary>One write or sync of a <see cref="DiskBatch"/>. The batch uses the object again later.</summary>
public sealed class DiskRequest
{
    private Memory<byte> _lastBlock;
    private Action? _call;

    /// <summary>The file of a write or a sync; null for any other call.</summary>
    public IFile? File { get; private set; }

    public bool IsWrite { get; private set; }

    public long Position { get; private set; }

    /// <summary>The whole blocks of a write.</summary>
    public ReadOnlySequence<byte> Blocks { get; private set; }

    /// <summary>The block that follows <see cref="Blocks"/>, filled up with zeros; empty when there is none.</summary>
    public ReadOnlyMemory<byte> LastBlock { get; private set; }

    public long SizeInBytes => Blocks.Length + LastBlock.Length;

    /// <summary>Whether the request has succeeded.</summary>
    public bool IsDone { get; set; }

    /// <summary>Why the disk has failed or refused the request; null when it has not.</summary>
    public DiskException? Failure { get; set; }

    /// <summary>Makes this a direct write of bytes that begin at the border of a block.</summary>
    public void Write(IFile file, long position, in ReadOnlySequence<byte> bytes)
    {
        var restBytes = (int)(bytes.Length % IFile.BlockBytes);
        (File, IsWrite, Position, Blocks) = (file, true, position, bytes.Slice(0, bytes.Length - restBytes));
        if (restBytes > 0)
        {
            _lastBlock = _lastBlock.IsEmpty ? AlignedMemory.Allocate(IFile.BlockBytes) : _lastBlock;
            bytes.Slice(Blocks.End).CopyTo(_lastBlock.Span);
            _lastBlock.Span[restBytes..].Clear();
            LastBlock = _lastBlock;
        }
    }

    public void Sync(IFile file) => File = file;

    /// <summary>Makes this a call that blocks, such as the sync of a folder.</summary>
    public void Call(Action call) => _call = call;

    /// <summary>Does the request on this thread.</summary>
    public void Run()
    {
        try
        {
            if (IsWrite)
            {
                File!.WriteDirect(Position, Blocks, LastBlock.Span);
            }
            else
            {
                File?.FlushData();
                _call?.Invoke();
            }

            IsDone = true;
        }
        catch (DiskException failure)
        {
            Failure = failure;
        }
    }

    public void Clear() =>
        (File, _call, IsWrite, Blocks, LastBlock, IsDone, Failure) = (null, null, false, default, default, false, null);
}
