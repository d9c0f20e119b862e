using System.Globalization;
using System.Text.RegularExpressions;
using FastLog.Cluster;
using FastLog.Security.Authentication.Scram;

namespace FastLog.Server.Commands.Storage;

/// <summary>Reads what <c>--add-scram</c> takes, as kafka-storage does:
/// <c>SCRAM-SHA-256=[name=alice,password=secret]</c>, with salt, iterations and saltedpassword where they are to be
/// given.</summary>
internal static partial class ScramArgument
{
    private const string Option = "--add-scram";

    private static readonly string[] Known = ["name", "password", "salt", "iterations", "saltedpassword"];

    /// <exception cref="FormatException">It is something else; the message holds no secret.</exception>
    public static ScramBootstrapUser Parse(string text)
    {
        var match = Form().Match(text);
        var mechanism = match.Success ? ScramMechanism.Of(match.Groups["mechanism"].Value) : null;
        if (mechanism is null)
        {
            throw Mistake("not of the form SCRAM-SHA-256=[name=NAME,password=PASSWORD]");
        }

        var parts = Parts(match.Groups["parts"].Value);
        var name = parts.GetValueOrDefault("name") is { Length: > 0 } given ? given : throw Mistake("name is missing");
        var salt = parts.TryGetValue("salt", out var saltText) ? FromBase64(saltText) : ScramSalt.Draw();
        var iterations = Iterations(parts.GetValueOrDefault("iterations"));
        var credential = (parts.GetValueOrDefault("password"), parts.GetValueOrDefault("saltedpassword")) switch
        {
            ({ Length: > 0 } password, null) => ScramCredential.FromPassword(mechanism, password, salt, iterations),
            (null, { Length: > 0 }) when saltText is null => throw Mistake("saltedpassword needs its salt"),
            (null, { Length: > 0 } salted) =>
                ScramCredential.FromSaltedPassword(mechanism, FromBase64(salted), salt, iterations),
            _ => throw Mistake("either password or saltedpassword is needed"),
        };
        return new ScramBootstrapUser(name, mechanism, credential);
    }

    // A value in quotation marks may hold commas.
    private static Dictionary<string, string> Parts(string text)
    {
        var parts = new Dictionary<string, string>(StringComparer.Ordinal);
        var end = 0;
        foreach (Match part in Part().Matches(text))
        {
            var key = part.Groups["key"].Value;
            if (part.Index != end || !Known.Contains(key) || !parts.TryAdd(key, part.Groups["value"].Value))
            {
                throw Mistake(
                    $"its fields cannot be parsed (expected each of {string.Join(", ", Known)} at most once)");
            }

            end = part.Index + part.Length;
        }

        return end == text.Length ? parts : throw Mistake("its fields cannot be parsed");
    }

    private static int Iterations(string? text)
    {
        if (text is null)
        {
            return ScramMechanism.IterationsMin;
        }

        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number is >= ScramMechanism.IterationsMin and <= ScramMechanism.IterationsMax
            ? number
            : throw Mistake(
                $"iterations must be between {ScramMechanism.IterationsMin} and {ScramMechanism.IterationsMax}");
    }

    private static byte[] FromBase64(string text)
    {
        try
        {
            return Convert.FromBase64String(text);
        }
        catch (FormatException)
        {
            throw Mistake("salt and saltedpassword must be base64");
        }
    }

    private static FormatException Mistake(string reason) => new($"{Option}: {reason}");

    [GeneratedRegex(
        @"\A(?<mechanism>[^=]+)=\[(?<parts>.*)\]\z", RegexOptions.CultureInvariant | RegexOptions.Singleline)]
    private static partial Regex Form();

    [GeneratedRegex(
        """\s*(?<key>[a-z]+)=(?:"(?<value>[^"]*)"|(?<value>[^",]*))(?:,|\z)""", RegexOptions.CultureInvariant)]
    private static partial Regex Part();
}
