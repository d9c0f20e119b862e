using FastLog.Platform;

namespace FastLog.Security.Connecting;

/// <summary>Where a broker or controller listens.</summary>
/// <param name="Host">A name or an address.</param>
/// <param name="Port">1 to 65535.</param>
public readonly record struct NodeAddress(string Host, int Port)
{
    /// <inheritdoc/>
    public override int GetHashCode() => NodeEnvironment.HashOf(Host) + Port;

    /// <inheritdoc/>
    public override string ToString() =>
        Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]:{Port}" : $"{Host}:{Port}";
}
