using FastLog.Metadata.Credentials;
using FastLog.Metadata.Images;
using FastLog.Security.Authorization;
using FastLog.Security.Quotas;

namespace FastLog.Cluster.Node;

/// <summary>What a change of the metadata does to ACLs, quotas and credentials, for the tables that requests are
/// judged by.</summary>
public sealed class SecurityChange(MetadataDelta delta)
{
    /// <summary>The image that the change leads to.</summary>
    public MetadataImage After => delta.After;

    /// <inheritdoc cref="AclImage.ChangesIn"/>
    public IEnumerable<(AclBinding Acl, bool IsAdded)> Acls => AclImage.ChangesIn(delta);

    /// <inheritdoc cref="LiveQuotas.ChangesIn"/>
    public IEnumerable<(QuotaEntity Entity, string Key, double? Value)> Quotas => LiveQuotas.ChangesIn(delta);

    /// <inheritdoc cref="CredentialImage.DeletedIn"/>
    public IEnumerable<(sbyte Mechanism, string Name)> DeletedCredentials => CredentialImage.DeletedIn(delta);

    /// <inheritdoc cref="CredentialImage.TokenExpiriesIn"/>
    public IEnumerable<(string Id, long ExpiresAtMs)> TokenExpiries => CredentialImage.TokenExpiriesIn(delta);

    /// <summary>Whether the configuration may have changed, which lists the users of PLAIN.</summary>
    public bool ChangesConfig => delta.BrokerConfigsChanged;

    /// <inheritdoc cref="MetadataPublisher.Prepare"/>
    public static void Follow(MetadataPublisher metadata, Action<SecurityChange> prepare) =>
        metadata.Prepare(next => prepare(new(next)));
}
