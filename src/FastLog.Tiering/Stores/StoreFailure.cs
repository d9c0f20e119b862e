namespace FastLog.Tiering.Stores;

/// <summary>What a store knows about a failure. Callers see a plain <see cref="IOException"/>, whose code carries it.
/// </summary>
public static class StoreFailure
{
    // From the range of HRESULTs that is left to applications.
    private const int BusyCode = unchecked((int)0xA0000001);
    private const int LastingCode = unchecked((int)0xA0000002);

    /// <summary>The store has turned the request down for now.</summary>
    public static IOException Busy(string message) => new(message, BusyCode);

    /// <summary>The request will fail until somebody acts.</summary>
    public static IOException Lasting(string message) => new(message, LastingCode);

    /// <summary>A server has answered with this HTTP status.</summary>
    public static IOException OfStatus(int status, string message) =>
        status is 408 or 429 or 500 or 502 or 503 or 504 ? Busy(message) : Lasting(message);

    public static bool IsBusy(IOException failure) => failure.HResult == BusyCode;

    public static bool IsLasting(IOException failure) =>
        failure is FileNotFoundException or UnreadableObjectException or { HResult: LastingCode };
}
