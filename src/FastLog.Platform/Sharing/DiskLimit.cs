namespace FastLog.Platform.Sharing;

/// <summary>The most that a device does in a second. Each figure is 0 while it is unknown.</summary>
/// <param name="Bytes">The bytes that it reads and writes together.</param>
/// <param name="Requests">Its reads and writes, of which each has 256 KiB at most.</param>
public readonly record struct DiskLimit(double Bytes, double Requests)
{
    /// <summary>Most cloud volumes allow a request for fewer bytes than this, so the guess costs little.</summary>
    private const double GuessedRequestBytes = 64 * 1024;

    /// <summary>Whether the requests are still those that <see cref="WithGuess"/> takes from the bytes.</summary>
    public bool AreRequestsGuessed => Math.Abs(Requests - (Bytes / GuessedRequestBytes)) <= 1;

    /// <summary>The same limit, in which unknown requests are guessed from the bytes.</summary>
    public DiskLimit WithGuess() => Requests > 0 ? this : new(Bytes, Bytes / GuessedRequestBytes);

    public static DiskLimit operator *(DiskLimit limit, double factor) =>
        new(limit.Bytes * factor, limit.Requests * factor);
}
