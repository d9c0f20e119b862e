namespace FastLog.LoadGen.Suite.Scenarios;

/// <summary>A protection that costs something: the load runs against a broker without it and, in turns, against one
/// like it that has it.</summary>
internal enum Guard
{
    None,

    /// <summary>Connections are encrypted.</summary>
    Tls,

    /// <summary>The same, and clients resume a session of TLS 1.2, which takes no key exchange.</summary>
    ResumedTls,

    /// <summary>An authorizer with <see cref="Targets.GuardedBroker.AclsCount"/> ACLs is asked.</summary>
    Acls,
}
