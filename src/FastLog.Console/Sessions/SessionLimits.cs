namespace FastLog.WebConsole.Sessions;

/// <summary>How many sessions a broker keeps. At each limit, the one that has been idle longest gives way.</summary>
/// <param name="SessionsMax">All sessions.</param>
/// <param name="OfUserMax">Those of one user, so that a script that logs in again and again ends only its own.</param>
/// <param name="ConnectedMax">Those that are not suspended.</param>
/// <param name="IdleConnectedMax">Those of them whose page is closed; they go on sampling lag.</param>
internal sealed record SessionLimits(
    int SessionsMax = 10_000, int OfUserMax = 64, int ConnectedMax = 256, int IdleConnectedMax = 64);
