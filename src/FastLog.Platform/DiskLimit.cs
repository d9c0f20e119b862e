namespace FastLog.Platform;

/// <summary>The most that a device does in a second. Each figure is 0 while it is unknown.</summary>
/// <param name="Bytes">The bytes that it reads and writes together.</param>
/// <param name="Requests">Its reads and writes, of which each has 256 KiB at most.</param>
internal readonly record struct DiskLimit(double Bytes, double Requests)
{
    /// <summary>Most cloud volumes allow a request for fewer bytes than this, so the guess costs little.</summary>
    private const double FirstRequestBytes = 64 * 1024;
    private const double RequestBytesMin = 4 * 1024;
    private const double RequestBytesMax = 256 * 1024;

    /// <summary>Whether even a small saving may take all requests that the device has.</summary>
    public bool HasFewRequests => Requests < (1 - RateTolerance.Noise) * Bytes / FirstRequestBytes;

    /// <summary>Whether the requests are still those that <see cref="Plausible"/> guesses from the bytes.</summary>
    public bool AreRequestsGuessed => Math.Abs(Requests - (Bytes / FirstRequestBytes)) <= 1;

    /// <summary>Guesses requests that are unknown, and keeps others in a plausible proportion to the bytes.</summary>
    public static DiskLimit Plausible(double bytes, double requests) => new(
        bytes,
        bytes == 0 ? requests
        : requests == 0 ? bytes / FirstRequestBytes
        : Math.Clamp(requests, bytes / RequestBytesMax, bytes / RequestBytesMin));
}
