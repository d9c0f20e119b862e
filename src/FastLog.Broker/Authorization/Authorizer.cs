using FastLog.Cluster.Node;
using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Security;
using FastLog.Security.Authorization;
using Microsoft.Extensions.Logging;

namespace FastLog.Broker.Authorization;

/// <summary>
/// Decides by the ACLs of the newest metadata that this node has: an ACL counts as soon as it is known here.
/// The thread that applies the metadata changes the table, so that no request waits for that. Thread-safe.
/// </summary>
public sealed class Authorizer
{
    private readonly Func<MetadataImage> _metadata;
    private readonly HashSet<KafkaPrincipal> _superUsers;
    private readonly bool _isFreeWithoutAcl;
    private readonly AuditLog _audit;
    private AclTable _acls = AclTable.Empty;
    private volatile StandardAuthorizer _rules;

    /// <summary>Begins by denying all but super users.</summary>
    /// <param name="config">Who is a super user, and what holds without an ACL.</param>
    /// <param name="metadata">Gives the newest image.</param>
    /// <param name="loggers">Where decisions are told.</param>
    public Authorizer(AuthorizationConfig config, Func<MetadataImage> metadata, ILoggerFactory loggers)
    {
        _metadata = metadata;
        _superUsers = [.. config.SuperUsers.Select(Parse)];
        _isFreeWithoutAcl = config.IsFreeWithoutAcl;
        _audit = new AuditLog(loggers);
        _rules = new StandardAuthorizer(_acls, _superUsers, isFreeWithoutAcl: false);
    }

    /// <summary>The newest metadata.</summary>
    public MetadataImage Image => _metadata();

    /// <summary>Takes each change of the metadata, in order. No request sees only a part of one.</summary>
    public void Follow(SecurityChange change)
    {
        _acls = change.Acls.Aggregate(_acls, (table, one) => table.With(one.Acl, one.IsAdded));
        // Before the metadata is read nobody knows which ACLs there are.
        _rules = new StandardAuthorizer(_acls, _superUsers, _isFreeWithoutAcl && change.After.LastOffset >= 0);
    }

    /// <summary>Whether somebody has a right to a resource.</summary>
    /// <param name="who">Who asks.</param>
    /// <param name="right">The right.</param>
    /// <param name="name">The resource's name.</param>
    /// <param name="api">What he wants it for.</param>
    /// <param name="isAsked">Whether he asked for the very resource; one that is only left out of a list is nothing to
    /// tell of.</param>
    public bool Has<TApi>(in Requester who, Right right, string name, TApi api, bool isAsked)
    {
        var rules = _rules;
        var has = AclOperations.Has(rules.OperationsOf(who.Principal, who.Host, right.Resource, name), right.Operation)
            || (right.OrOnCluster is { } operation && AclOperations.Has(OnCluster(rules, who), operation));
        if (has ? _audit.TellsAllowed : isAsked)
        {
            _audit.Write(has, who.Principal, who.Host, right, name, api);
        }

        return has;
    }

    /// <summary>Whether somebody could read a topic when it was deleted; false if its ACLs are not known.</summary>
    public bool CouldRead(in Requester who, Deletion deletion)
    {
        if (deletion.Acls?.Over(deletion.Name) is not { } acls)
        {
            return false;
        }

        var rules = new StandardAuthorizer(new(acls.Select(entry => entry.Acl)), _superUsers, _isFreeWithoutAcl);
        return AclOperations.Has(
            rules.OperationsOf(who.Principal, who.Host, AclResourceType.Topic, deletion.Name), AclOperation.Read);
    }

    /// <summary>Whether there is any topic that somebody may write to.</summary>
    public bool MayWriteSomewhere(in Requester who) =>
        _rules.AllowsSomewhere(who.Principal, who.Host, AclOperation.Write, AclResourceType.Topic);

    /// <summary>All that somebody may do to a resource, as describing APIs tell it.</summary>
    public int OperationsOf(in Requester who, AclResourceType type, string name) =>
        _rules.OperationsOf(who.Principal, who.Host, type, name);

    private static int OnCluster(StandardAuthorizer rules, in Requester who) =>
        rules.OperationsOf(who.Principal, who.Host, AclResourceType.Cluster, AclBinding.ClusterName);

    private static KafkaPrincipal Parse(string text) =>
        KafkaPrincipal.Parse(text) ?? throw new ConfigException($"super.users: '{text}' is not a principal");
}
