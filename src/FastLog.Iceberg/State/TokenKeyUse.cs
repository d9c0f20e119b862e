namespace FastLog.Iceberg.State;

/// <summary>What a key does to the access tokens of FastLog's own catalog.</summary>
public enum TokenKeyUse
{
    Signing,

    /// <summary>The tokens of release 0.7.0 contain the password, so their keys must not outlive them.</summary>
    Encryption,
}
