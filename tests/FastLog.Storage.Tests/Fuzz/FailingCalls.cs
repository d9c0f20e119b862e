namespace FastLog.Storage.Tests.Fuzz;

/// <summary>
/// Fails one call to the disk, of any kind: with an error of the device, a refusal, or a full heap. The error passes at
/// once, so whoever takes it for an answer is found out by the model.
/// </summary>
internal sealed class FailingCalls(Random random, SimulatedFileSystem disk)
{
    // An I/O error in a read is a bad sector, and marks the log as damaged.
    private const int TimedOut = 110;

    private static readonly string[] Kinds =
    [
        "stat", "open", "readdir", "mkdir", "rename", "unlink", "rmdir", "ftruncate", "fallocate", "statfs", "flock",
        "fsync", "fdatasync", "sync_file_range", "pread", "pwrite",
    ];

    private int _skipsCount;
    private string? _call;

    /// <summary>What was thrown since <see cref="Arm"/>, until <see cref="Forget"/>.</summary>
    public Exception? Thrown { get; private set; }

    /// <summary>Hears the kind of the call that fails, and a description.</summary>
    public required Action<string, string> OnThrown { get; init; }

    /// <param name="callsMax">The failing call is among so many of its kind.</param>
    public void Arm(int callsMax)
    {
        _call = Kinds[random.Next(Kinds.Length)];
        _skipsCount = random.Next(1 + random.Next(callsMax));
        disk.OnCall = Hear;
    }

    public void Disarm() => disk.OnCall = null;

    public void Forget()
    {
        Disarm();
        Thrown = null;
    }

    /// <summary>Ends a step whose operation has answered with an error, if a failed call explains that.</summary>
    public void Excuse(bool isError)
    {
        if (isError && Thrown is not null)
        {
            throw new IOException("the operation has failed", Thrown);
        }
    }

    private void Hear(string call, string path)
    {
        if (call != _call || _skipsCount-- > 0)
        {
            return;
        }

        Disarm();
        Thrown = random.Next(3) switch
        {
            0 => new InsufficientMemoryException(),
            1 when call is "open" or "stat" or "readdir" or "unlink" or "rmdir" =>
                new DiskException(call, path, Libc.PermissionDenied),
            _ => new DiskException(call, path, call == "pread" ? TimedOut : DiskException.InputOutputError),
        };
        OnThrown(call, $"<{call} of {path}: {(Thrown as DiskException)?.ErrorNumber ?? -1}>");
        throw Thrown;
    }
}
