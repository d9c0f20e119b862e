using FastLog.Security;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Authorization;

/// <summary>Somebody who asks the schema registry, and what the ACLs allow him.</summary>
public sealed class HttpUser
{
    private readonly Requester _who;
    private readonly Authorizer? _authorizer;

    internal HttpUser(Requester who, Authorizer? authorizer) => (_who, _authorizer) = (who, authorizer);

    /// <summary>The node itself, which may do everything.</summary>
    public static HttpUser Node { get; } = new(new Requester(KafkaPrincipal.Anonymous, ""), authorizer: null);

    /// <summary>Who he is.</summary>
    public KafkaPrincipal Principal => _who.Principal;

    /// <summary>The hash that the cluster keeps of the password of his login; empty if none was checked.</summary>
    public byte[] Secret { get; init; } = [];

    /// <summary>Whether he may do something to a resource.</summary>
    /// <param name="operation">What.</param>
    /// <param name="type">The type of the resource.</param>
    /// <param name="name">Its name.</param>
    /// <param name="isAsked">Whether a refusal is logged: not for what is only left out of a list.</param>
    public bool May(AclOperation operation, AclResourceType type, string name, bool isAsked) =>
        _authorizer?.Has(_who, new Right(type, operation), name, "SchemaRegistry", isAsked) ?? true;

    /// <summary>Whether the Iceberg catalog may show this user a table of a topic.</summary>
    public bool MayReadTableOf(string topic, bool isAsked) =>
        _authorizer?.Has(_who, new Right(AclResourceType.Topic, AclOperation.Read), topic, "IcebergCatalog", isAsked)
        ?? true;
}
