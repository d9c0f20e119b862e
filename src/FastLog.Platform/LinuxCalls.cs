namespace FastLog.Records;

/// <summary>Linux's own system calls, files and libraries. Each has a counterpart in portable .NET, or can be done
/// without.</summary>
public static class LinuxCalls
{
    /// <summary>Whether this process uses them. The runtime's switch <c>FastLog.Portable</c> has Linux go the way of
    /// macOS and Windows, so that it can be tested there.</summary>
    public static bool AreUsed { get; } =
        OperatingSystem.IsLinux() && !(AppContext.TryGetSwitch("FastLog.Portable", out var isPortable) && isPortable);
}
