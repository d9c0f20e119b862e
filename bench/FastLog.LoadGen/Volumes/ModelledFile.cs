using System.Runtime.InteropServices;
using FastLog.Load.Measuring;
using FastLog.Load.Pacing;
using Microsoft.Win32.SafeHandles;
using static FastLog.LoadGen.Volumes.FuseMessages;

namespace FastLog.LoadGen.Volumes;

/// <summary>Covers a file with a FUSE mount that has the same bytes, and answers when a <see cref="VolumeModel"/>
/// says so. Below a loop device, it sees requests after the kernel has merged them, as a real volume does.</summary>
/// <remarks>It shares the cores with what is measured, so it has one thread and allocates nothing once warm.</remarks>
internal sealed partial class ModelledFile(SafeFileHandle kernel, SafeFileHandle image, VolumeModel model)
{
    private const int NoSuchRequest = 2;
    private const int Interrupted = 4;
    private const int Unmounted = 19;
    private const int UnmountedWithinRead = 103;
    private const int NotImplemented = 38;
    private const int PunchHoleKeepingSize = 3;
    private const long IdleNs = 60_000_000_000;

    private readonly PriorityQueue<Request, long> _waiting = new();
    private readonly byte[] _received = new byte[Request.SizeInBytes + TransferBytesMax];
    private readonly byte[] _reply = new byte[ReplyHeader.SizeInBytes + TransferBytesMax];

    private Span<byte> ReplyBody => _reply.AsSpan(ReplyHeader.SizeInBytes);

    public void MountOn(string path)
    {
        var options = $"fd={kernel.DangerousGetHandle()},rootmode=100000,user_id=0,group_id=0";
        if (Mount("fastlog-volume", path, "fuse", 0, options) < 0)
        {
            throw Failure($"mount {path}");
        }
    }

    /// <summary>Returns when the file is unmounted and its last user has gone.</summary>
    public void Serve()
    {
        PreciseSleep.Prepare();
        Span<Readiness> watched = [new(kernel)];
        do
        {
            Readiness.Wait(watched, AnswerDue());
        }
        while (!watched[0].IsReadable || TryReceive());
    }

    private static IOException Failure(string what) =>
        new($"the volume cannot {what}: {Marshal.GetLastPInvokeErrorMessage()}");

    [LibraryImport("libc", EntryPoint = "mount", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Mount(string source, string target, string type, nuint flags, string options);

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    private static partial nint Read(SafeFileHandle file, Span<byte> bytes, nint count);

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint Write(SafeFileHandle file, ReadOnlySpan<byte> bytes, nint count);

    [LibraryImport("libc", EntryPoint = "fallocate", SetLastError = true)]
    private static partial int Allocate(SafeFileHandle file, int mode, long position, long length);

    /// <returns>The time until the next answer is due.</returns>
    private long AnswerDue()
    {
        while (_waiting.TryPeek(out _, out var dueNs))
        {
            if (dueNs - MonotonicClock.NowNs is > 0 and var leftNs)
            {
                return leftNs;
            }

            var request = _waiting.Dequeue();
            if (request.Operation == Operation.Read)
            {
                Send(request, RandomAccess.Read(image, ReplyBody[..request.TransferBytes], request.Position));
            }
            else
            {
                Reply(request, MemoryMarshal.AsBytes<int>([request.TransferBytes, 0]));
            }
        }

        return IdleNs;
    }

    private bool TryReceive()
    {
        if (Read(kernel, _received, _received.Length) < 0)
        {
            return Marshal.GetLastPInvokeError() switch
            {
                Unmounted or UnmountedWithinRead => false,
                Interrupted or NoSuchRequest => true,
                _ => throw Failure("receive a request"),
            };
        }

        Take(MemoryMarshal.Read<Request>(_received));
        return true;
    }

    private void Take(Request request)
    {
        switch (request.Operation)
        {
            case Operation.Read:
                Delay(request);
                break;
            case Operation.Write:
                Delay(request);
                var bytes = _received.AsSpan(Request.SizeInBytes, request.TransferBytes);
                RandomAccess.Write(image, bytes, request.Position);
                break;
            case Operation.Allocate:
                // A loop device asks only to discard or to zero, and a hole does both.
                var result = Allocate(image, PunchHoleKeepingSize, request.Position, request.AllocateBytes);
                Send(request, bodyBytes: 0, result < 0 ? Marshal.GetLastPInvokeError() : 0);
                break;
            case Operation.Init:
                Reply(request, InitReply());
                break;
            case Operation.GetAttributes:
                Reply(request, AttributesReply(RandomAccess.GetLength(image)));
                break;
            case Operation.Open:
                Reply(request, OpenReply());
                break;
            case Operation.DescribeFileSystem:
                Reply(request, FileSystemReply());
                break;
            case Operation.Forget or Operation.ForgetMany or Operation.Interrupt:
                break;
            default:
                // For a sync, the kernel takes this as success.
                Send(request, bodyBytes: 0, NotImplemented);
                break;
        }
    }

    private void Delay(Request request) =>
        _waiting.Enqueue(request, model.Admit(MonotonicClock.NowNs, request.TransferBytes));

    private void Reply(Request request, ReadOnlySpan<byte> body)
    {
        body.CopyTo(ReplyBody);
        Send(request, body.Length);
    }

    private void Send(Request request, int bodyBytes, int error = 0)
    {
        var header = new ReplyHeader(ReplyHeader.SizeInBytes + bodyBytes, -error, request.Id);
        MemoryMarshal.Write(_reply, header);
        if (Write(kernel, _reply, header.TotalBytes) < 0 && Marshal.GetLastPInvokeError() != NoSuchRequest)
        {
            throw Failure("answer a request");
        }
    }
}
