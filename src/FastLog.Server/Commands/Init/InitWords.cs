using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Init;

/// <summary>
/// Checks the words that <c>cluster init</c> puts into properties, YAML, scripts and commands. It accepts only
/// characters that mean nothing there, so that no word can become an option, a second line or a command.
/// </summary>
internal static partial class InitWords
{
    private static readonly string[] HiddenFromService = ["/home/", "/root/", "/tmp/", "/var/tmp/"];

    /// <summary>A DNS name in lower case, or an address in its usual form and without brackets.</summary>
    /// <exception cref="FormatException">It is neither.</exception>
    public static string Host(string text)
    {
        var bare = text is ['[', .. var inner, ']'] ? inner : text;
        if (AddressForm().IsMatch(bare) && IPAddress.TryParse(bare, out var address))
        {
            // .NET also reads 10.1 and 010.0.0.1, which other programs take for other addresses.
            var isClear = address.AddressFamily == AddressFamily.InterNetworkV6 || address.ToString() == text;
            if (isClear && !address.Equals(IPAddress.Any) && !address.Equals(IPAddress.IPv6Any))
            {
                return address.ToString();
            }
        }
        else if (text.Length <= 253 && NameForm().IsMatch(text) && !IPAddress.TryParse(text, out _))
        {
#pragma warning disable CA1308 // Host names are written in small letters.
            return text.ToLowerInvariant();
#pragma warning restore CA1308
        }

        throw Refusal(text, "a host", "a name such as kafka1.example.com or an IP address, without a port");
    }

    /// <summary>The name of a cluster or a user.</summary>
    /// <exception cref="FormatException">It has other characters.</exception>
    public static string Name(string text, string what) => WordForm().IsMatch(text)
        ? text
        : throw Refusal(text, what, "a letter or digit, then up to 39 letters, digits and - _ .");

    /// <exception cref="FormatException">It is not a rack's name.</exception>
    public static string Rack(string text) =>
        IsPlain(text) ? text : throw Refusal(text, "a rack", "letters, digits and - _ . / as in host1=eu-west-1a");

    /// <summary>A log directory, without a slash at its end.</summary>
    /// <exception cref="FormatException">The service could not use it.</exception>
    public static string LogDirectory(string text) =>
        !PathForm().IsMatch(text)
            ? throw Refusal(text, "a log directory", "an absolute path of letters, digits and - _ . /")
        : HiddenFromService.Any(hidden => $"{text}/".StartsWith(hidden, StringComparison.Ordinal))
            ? throw Refusal(text, "a log directory", "a path that the service can see, such as /srv/fastlog")
        : text.TrimEnd('/');

    /// <summary>Whether a shell and scp take the text as it is, and no program for an option.</summary>
    public static bool IsPlain(string text) => PlainForm().IsMatch(text);

    private static FormatException Refusal(string text, string what, string expected) =>
        new($"'{ShownText.Of(text)}' is not {what} (expected {expected})");

    [GeneratedRegex(@"\A[0-9a-fA-F:.]+\z")]
    private static partial Regex AddressForm();

    // A last label of digits would be a mistyped address.
    [GeneratedRegex(@"\A((?!-)[A-Za-z0-9-]{1,63}(?<!-)\.)*(?![0-9]+\z)(?!-)[A-Za-z0-9-]{1,63}(?<!-)\z")]
    private static partial Regex NameForm();

    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9_.-]{0,39}\z")]
    private static partial Regex WordForm();

    [GeneratedRegex(@"\A(?!-)[A-Za-z0-9_./-]+\z")]
    private static partial Regex PlainForm();

    [GeneratedRegex(@"\A(/[A-Za-z0-9_][A-Za-z0-9_.-]*)+/?\z")]
    private static partial Regex PathForm();
}
