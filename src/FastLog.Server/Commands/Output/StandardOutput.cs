using System.Runtime.InteropServices;

namespace FastLog.Server.Commands.Output;

/// <summary>
/// Standard output as it is: a write that fails is an <see cref="OutputException"/>. The stream of .NET's console keeps
/// quiet when the reader of a pipe has gone, and a consumer would go on and commit what nobody got.
/// </summary>
internal sealed partial class StandardOutput : Stream
{
    private const int Descriptor = 1;
    private const int Interrupted = 4;
    private const int BrokenPipe = 32;
    private const short Writable = 4;
    private const short BrokenOrHungUp = 8 | 16;
    private const int WindowsOutput = -11;
    private const int WindowsBrokenPipe = 109;
    private const int WindowsClosingPipe = 232;

    private static readonly int WouldBlock = OperatingSystem.IsLinux() ? 11 : 35;
    private static readonly Lazy<CancellationToken> Watched = new(Watch);

    /// <summary>Cancelled when whoever reads the output has gone, also while nothing is written. On Windows only
    /// the next write finds that out.</summary>
    public static CancellationToken ReaderGone => OperatingSystem.IsWindows() ? CancellationToken.None : Watched.Value;

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Makes <see cref="Console.Out"/> write here.</summary>
    public static void TakeConsole(bool isYaml)
    {
        var output = new StandardOutput();
        var writer = isYaml ? new YamlWriter(output) : new StreamWriter(output);
        writer.AutoFlush = true;
        Console.SetOut(writer);
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        while (!buffer.IsEmpty)
        {
            var written = OperatingSystem.IsWindows()
                ? WriteOnWindows(buffer)
                : WriteSome(Descriptor, in MemoryMarshal.GetReference(buffer), (nuint)buffer.Length);
            if (written >= 0)
            {
                buffer = buffer[(int)written..];
                continue;
            }

            var error = Marshal.GetLastPInvokeError();
            if (error == WouldBlock)
            {
                WaitFor(Writable);
            }
            else if (error != Interrupted)
            {
                throw Failure(error, isReaderGone: error == BrokenPipe);
            }
        }
    }

    public override void Flush()
    {
        // Nothing is kept back.
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    private static OutputException Failure(int error, bool isReaderGone) =>
        new($"cannot write the output: {Marshal.GetPInvokeErrorMessage(error)}") { IsReaderGone = isReaderGone };

    private static int WriteOnWindows(ReadOnlySpan<byte> buffer)
    {
        if (WriteFile(GetStdHandle(WindowsOutput), buffer, buffer.Length, out var written, 0) != 0)
        {
            return written;
        }

        var error = Marshal.GetLastPInvokeError();
        throw Failure(error, isReaderGone: error is WindowsBrokenPipe or WindowsClosingPipe);
    }

    private static CancellationToken Watch()
    {
        var gone = new CancellationTokenSource();
        var thread = new Thread(() =>
        {
            if ((WaitFor(0) & BrokenOrHungUp) != 0)
            {
                gone.Cancel();
            }
        })
        {
            IsBackground = true,
            Name = "output watch",
        };
        thread.Start();
        return gone.Token;
    }

    /// <summary>Waits for events, or for the other side to go.</summary>
    private static short WaitFor(short events)
    {
        var asked = new PollEntry { Descriptor = Descriptor, Events = events };
        while (Poll(ref asked, 1, -1) < 0 && Marshal.GetLastPInvokeError() == Interrupted)
        {
            // A signal came in between.
        }

        return asked.Happened;
    }

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint WriteSome(int descriptor, in byte bytes, nuint count);

    [LibraryImport("libc", EntryPoint = "poll", SetLastError = true)]
    private static partial int Poll(ref PollEntry entry, nuint count, int timeoutMs);

    [LibraryImport("kernel32")]
    private static partial nint GetStdHandle(int which);

    [LibraryImport("kernel32", SetLastError = true)]
    private static partial int WriteFile(nint file, ReadOnlySpan<byte> bytes, int count, out int written, nint overlap);

    [StructLayout(LayoutKind.Sequential)]
    private struct PollEntry
    {
        public int Descriptor;
        public short Events;
        public short Happened;
    }
}
