using FastLog.Security.Authentication.Scram;

namespace FastLog.Security.Authentication;

/// <summary>The password or delegation token with which a client has logged in.</summary>
/// <param name="Name">The user's name, or the token's id.</param>
/// <param name="Scram">The kind of SCRAM; null for PLAIN.</param>
/// <param name="IsToken">Whether it is a delegation token.</param>
/// <param name="StoredKey">What the SCRAM proof was checked with.</param>
public sealed record UsedCredential(
    string Name, ScramMechanism? Scram = null, bool IsToken = false, ReadOnlyMemory<byte> StoredKey = default);
