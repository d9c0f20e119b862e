namespace FastLog.Registry.State;

/// <summary>Names of subjects. One outside the default context reads <c>:.context:name</c>.</summary>
internal static class Subjects
{
    public const string DefaultContext = ".";

    /// <summary>The context whose config and mode hold for all others. It has no schemas.</summary>
    public const string Global = ":.__GLOBAL:";

    private const string AnyContext = ":*:";
    private const int LengthMax = 2048;

    public static string ContextOf(string subject) => subject[..PrefixLength(subject)] is { Length: > 0 } prefix
        ? prefix.Trim(':')
        : DefaultContext;

    /// <summary>The name without its context; empty for a context as a whole.</summary>
    public static string NameOf(string subject) => subject[PrefixLength(subject)..];

    /// <summary>The name under which a subject is stored. One that names no context is in the given one.</summary>
    public static string Qualify(string subject, string context = DefaultContext)
    {
        context = PrefixLength(subject) > 0 ? ContextOf(subject) : context;
        return context == DefaultContext ? NameOf(subject) : $":{context}:{NameOf(subject)}";
    }

    public static bool HasPrefix(string subject, string prefix) =>
        prefix.StartsWith(AnyContext, StringComparison.Ordinal)
            ? NameOf(subject).StartsWith(prefix[AnyContext.Length..], StringComparison.Ordinal)
            : ContextOf(subject) == ContextOf(prefix)
                && NameOf(subject).StartsWith(NameOf(prefix), StringComparison.Ordinal);

    public static void Check(string subject)
    {
        if (subject.Length > LengthMax || subject.Any(char.IsControl) || NameOf(subject) is "__GLOBAL" or "__EMPTY")
        {
            throw new RegistryException(
                RegistryError.InvalidSubject,
                $"A subject has at most {LengthMax} characters and no control characters, and is not called __GLOBAL "
                + "or __EMPTY.");
        }
    }

    private static int PrefixLength(string subject) => !subject.StartsWith(":.", StringComparison.Ordinal) ? 0
        : subject.IndexOf(':', 1) is > 0 and var colon ? colon + 1
        : subject.Length;
}
