using FastLog.Broker.Authorization;
using FastLog.Registry.State;
using FastLog.Security.Authorization;

namespace FastLog.Registry.Api;

/// <summary>
/// What one request may do. A subject has the ACLs of its topic, so the registry needs no kind of ACL that Kafka's
/// nodes and tools do not know.
/// </summary>
internal sealed class Rights(HttpUser user)
{
    private (RegistryState? State, HashSet<string> Subjects) _referenced = (null, []);

    /// <summary>For T-key and T-value that is T; for any other subject, a topic of its name.</summary>
    public static string TopicOf(string subject) =>
        subject.EndsWith("-key", StringComparison.Ordinal) || subject.EndsWith("-value", StringComparison.Ordinal)
            ? subject[..subject.LastIndexOf('-')]
            : subject;

    /// <summary>Who may read a schema may read all that it refers to.</summary>
    public bool MayRead(RegistryState state, string subject)
    {
        if (MayDescribe(subject))
        {
            return true;
        }

        _referenced = ReferenceEquals(_referenced.State, state) ? _referenced : (state, FindReferenced(state));
        return _referenced.Subjects.Contains(subject);
    }

    public void RequireRead(RegistryState state, string subject)
    {
        if (!MayRead(state, subject))
        {
            Require(AclOperation.Describe, subject);
        }
    }

    /// <param name="operation">What is needed.</param>
    /// <param name="subject">On which subject; null or a whole context needs it on the cluster.</param>
    public void Require(AclOperation operation, string? subject)
    {
        var (type, name) = subject is null || Subjects.NameOf(subject).Length == 0
            ? (AclResourceType.Cluster, AclBinding.ClusterName)
            : (AclResourceType.Topic, TopicOf(subject));
        if (!user.May(operation, type, name, isAsked: true))
        {
            throw new RegistryException(
                RegistryError.Forbidden,
                $"{user.Principal} needs {operation} on "
                + (type == AclResourceType.Cluster ? "the cluster." : $"the topic {name}."));
        }
    }

    private bool MayDescribe(string subject) =>
        user.May(AclOperation.Describe, AclResourceType.Topic, TopicOf(subject), isAsked: false);

    private HashSet<string> FindReferenced(RegistryState state)
    {
        HashSet<string> referenced = [];
        var open = new Queue<string>(state.All
            .Where(schema => schema.Content.Source.References.Count > 0)
            .Select(schema => schema.Subject).Distinct().Where(MayDescribe));
        while (open.TryDequeue(out var subject))
        {
            foreach (var reference in state.VersionsOf(subject).SelectMany(schema => schema.References))
            {
                if (referenced.Add(reference.Subject))
                {
                    open.Enqueue(reference.Subject);
                }
            }
        }

        return referenced;
    }
}
