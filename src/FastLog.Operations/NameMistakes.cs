using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using FastLog.Security.Tls;

namespace FastLog.Operations;

/// <summary>Finds spellings of users and client ids that no client has. ACLs and quotas compare these names letter by
/// letter.</summary>
internal static partial class NameMistakes
{
    private const string Keyword = @"(CN|C|L|ST|STREET|O|OU|UID|DC|\d+(\.\d+)+)";
    private const string Attribute = Keyword + @"=(?! )(\\.|[^,=+""\\])*(?<![^\\] )";

    /// <summary>How to write a name instead; null if a client may have it.</summary>
    /// <param name="name">The name.</param>
    /// <param name="prefix">What stands before a name in the advice.</param>
    /// <param name="forAll">The advice for somebody who means all names.</param>
    public static string? Find(string name, string prefix, string forAll) =>
        name != name.Trim() ? $"It begins or ends with a space: write '{prefix}{name.Trim()}'."
        : IsPattern(name) ? $"A name is no pattern: give each name by itself, or {forAll}."
        : null;

    /// <summary>The same for a user, whose name may be the subject of a certificate.</summary>
    public static string? FindInUser(string name, string prefix, string forAll) => Find(name, prefix, forAll)
        ?? (UserType().Split(name) is { Length: > 1 } users ? AdviseOnUsers(users, prefix) : null)
        ?? (SubjectStart().IsMatch(name) && !IsSubjectOfBrokers(name) ? AdviseOnSubject(name, prefix) : null);

    // A certificate may really be named *.example.com.
    private static bool IsPattern(string name) =>
        name.Replace("*.", "", StringComparison.Ordinal).Contains('*', StringComparison.Ordinal);

    private static string AdviseOnUsers(string[] users, string prefix) => users is ["", var only]
        ? $"Write '{prefix}{only}'."
        : "Give each user separately: "
            + $"{string.Join(", ", users.Except([""]).Select(user => $"'{prefix}{user}'"))}.";

    // A mapping rule that ends with L puts the whole subject in lower case.
    private static bool IsSubjectOfBrokers(string name) =>
        SubjectOfBrokers().IsMatch(name.Any(char.IsUpper) ? name : name.ToUpperInvariant());

    private static string AdviseOnSubject(string name, string prefix) =>
        (Respell(name) is { } subject ? $"Write '{prefix}{subject}'" : $"Write it like '{prefix}CN=app,O=Example'")
        + ", in the order that 'openssl x509 -noout -subject -nameopt RFC2253' prints.";

    private static string? Respell(string name)
    {
        // OpenSSL's forms, "/O=Example/CN=app" and "O = Example, CN = app", are in the opposite order.
        var isOfOpenSsl = name.StartsWith('/') || name.Contains(" = ", StringComparison.Ordinal);
        var text = (name.StartsWith('/') ? name[1..].Replace('/', ',') : name)
            .Replace("emailAddress", "E", StringComparison.OrdinalIgnoreCase);
        try
        {
            // .NET's parser would take an escaping backslash for a letter.
            return name.Contains('\\', StringComparison.Ordinal) ? null : DistinguishedNames.Of(
                new(text, isOfOpenSsl ? X500DistinguishedNameFlags.None : X500DistinguishedNameFlags.Reversed));
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    [GeneratedRegex(@"(?:\A|[,;] ?|\s)User:", RegexOptions.IgnoreCase)]
    private static partial Regex UserType();

    [GeneratedRegex(@"\A/?(" + Keyword + "|S|E|EMAILADDRESS|SERIALNUMBER) ?=", RegexOptions.IgnoreCase)]
    private static partial Regex SubjectStart();

    [GeneratedRegex(@"\A" + Attribute + "([,+]" + Attribute + @")*\z", RegexOptions.ExplicitCapture)]
    private static partial Regex SubjectOfBrokers();
}
