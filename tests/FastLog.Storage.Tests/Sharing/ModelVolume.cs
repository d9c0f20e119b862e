namespace FastLog.Storage.Tests.Sharing;

/// <summary>
/// A device that serves requests in their order. Like a cloud volume it has one cap on bytes and one on requests, and
/// makes up for a moment of idleness. Times are seconds.
/// </summary>
internal sealed class ModelVolume(double megabytesPerSecond, double requestsPerSecond, double latencyMs = 0.7)
{
    public const double RequestBytesMax = 256 * 1024;

    private double _servedAt;
    private double _bytesPaidAt;
    private double _requestsPaidAt;

    public double BytesPerSecond { get; set; } = megabytesPerSecond * 1e6;

    public double RequestsPerSecond { get; set; } = requestsPerSecond;

    /// <summary>The idle time that the device makes up for. A local disk has none.</summary>
    public double BurstSeconds { get; init; } = 0.02;

    /// <summary>Whether the times for bytes and for requests add up, as on a disk.</summary>
    public bool AddsTimes { get; init; }

    /// <summary>How many times as long a step takes if it commits in segments.</summary>
    public double SegmentSlowdown { get; set; } = 1;

    public static double RequestsOf(double bytes) => Math.Ceiling(bytes / RequestBytesMax);

    /// <summary>Answers nothing that it is given from now on before that time.</summary>
    public void StandStillUntil(double time) => _servedAt = Math.Max(_servedAt, time);

    /// <summary>Gives the device some requests, and returns when the last of them is answered.</summary>
    public double Submit(double bytes, double requests, double now)
    {
        var (forBytes, forRequests) = (bytes / BytesPerSecond, requests / RequestsPerSecond);
        _servedAt = Math.Max(_servedAt, now);
        _bytesPaidAt = Math.Max(_bytesPaidAt, _servedAt - BurstSeconds) + forBytes + (AddsTimes ? forRequests : 0);
        _requestsPaidAt = Math.Max(_requestsPaidAt, _servedAt - BurstSeconds) + forRequests;
        _servedAt = Math.Max(_servedAt, Math.Max(_bytesPaidAt, _requestsPaidAt));
        return _servedAt + (latencyMs / 1000);
    }

    public override string ToString() =>
        $"{BytesPerSecond / 1e6}:{RequestsPerSecond}:{latencyMs}{(BurstSeconds > 0 ? "" : " without bursts")}";
}
