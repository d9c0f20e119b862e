using FastLog.Protocol.Messages;
using FastLog.Security.Authentication.Scram;

namespace FastLog.Metadata.Credentials;

/// <summary>Credentials as the metadata keeps them.</summary>
public static class ScramRecords
{
    public static UserScramCredentialRecord Of(
        string name, ScramMechanism mechanism, ScramCredential credential) => new()
        {
            Name = name,
            Mechanism = mechanism.Code,
            Salt = credential.Salt,
            StoredKey = credential.StoredKey,
            ServerKey = credential.ServerKey,
            Iterations = credential.Iterations,
        };
}
