using System.Text;
using System.Text.RegularExpressions;
using FastLog.Security.Properties;

namespace FastLog.Security.Authentication;

/// <summary>A login configuration file of Java: named sections, each with logins as <c>sasl.jaas.config</c> has
/// them.</summary>
public sealed partial class JaasFile
{
    /// <summary>The key that names the file; Java's system property has the same name.</summary>
    public const string Key = "java.security.auth.login.config";

    private readonly string _path;
    private readonly Dictionary<string, List<string>> _sections = new(StringComparer.Ordinal);

    private JaasFile(string path) => _path = path;

    /// <summary>The names of its sections.</summary>
    public IEnumerable<string> Sections => _sections.Keys;

    /// <summary>Reads a file.</summary>
    /// <exception cref="FormatException">It cannot be read; the message holds no secret.</exception>
    public static JaasFile Read(string path)
    {
        ArgumentNullException.ThrowIfNull(path);
        // Java takes a URL too.
        var file = new JaasFile(
            path.StartsWith("file:", StringComparison.Ordinal) ? $"/{path["file:".Length..].TrimStart('/')}" : path);
        file.Parse(PropertiesFile.Read(file._path, RequireText));
        return file;
    }

    /// <summary>A login for a mechanism with these options, as a value of <c>sasl.jaas.config</c>.</summary>
    public static string LoginOf(string mechanism, IEnumerable<(string Name, string Value)> options) =>
        $"{JaasLogin.ClassOf(mechanism)} required"
        + $"{string.Concat(options.Select(one => $" {JaasWords.Quote(one.Name)}={JaasWords.Quote(one.Value)}"))};";

    /// <summary>A section's login for a mechanism, as a value of <c>sasl.jaas.config</c>; null for none.</summary>
    /// <exception cref="FormatException">It refers to a system property of Java.</exception>
    public string? Find(string section, string mechanism)
    {
        ArgumentNullException.ThrowIfNull(mechanism);
        var module = JaasLogin.ModuleOf(mechanism.ToUpperInvariant());
        var login = _sections.GetValueOrDefault(section)
            ?.Find(login => login.Split(' ')[0].EndsWith(module, StringComparison.Ordinal));
        return login is not null && SystemProperty().IsMatch(login)
            ? throw new FormatException(
                $"{Quoted.Plain(_path)}: {section} has a ${{...}}, which only Java fills in (write the value, or move "
                + "the login to sasl.jaas.config and use a config provider)")
            : login;
    }

    [GeneratedRegex(
        @"(?<blank>\s+|/\*(?s:.*?)\*/|//[^\r\n]*)"
        + """|(?<mark>["'])(?:\\.|(?!\k<mark>)[^\\\r\n])*\k<mark>|.""")]
    private static partial Regex Token();

    [GeneratedRegex(@"\$\{[^}]+\}")]
    private static partial Regex SystemProperty();

    // A comment may have any bytes.
    private static string RequireText(string text)
    {
        var withoutComments = Token().Replace(
            text, token => token.Groups["blank"].Success ? new('\n', token.ValueSpan.Count('\n')) : token.Value);
        PropertiesFile.RequireText(withoutComments, line: 1);
        return text.TrimEnd('\r', '\n');
    }

    private void Parse(string text)
    {
        List<string>? section = null;
        var words = new StringBuilder();
        foreach (Match token in Token().Matches(text))
        {
            switch (token.Value)
            {
                case "{" when section is null && Taken() is { Length: > 0 } name:
                    _sections[name.Trim('"')] = section = [];
                    break;
                case ";" when section is not null:
                    section.Add($"{Taken()};");
                    break;
                case "}" when section is not null && Taken().Length == 0:
                    section = null;
                    break;
                case ";" when Taken().Length == 0:
                    break;
                case "{" or "}" or ";":
                    throw Malformed(token.Index);
                default:
                    words.Append(token.Groups["blank"].Success ? " " : token.Value);
                    break;
            }
        }

        if (section is not null || Taken().Length > 0)
        {
            throw Malformed(text.Length);
        }

        string Taken()
        {
            var taken = words.ToString().Trim();
            words.Clear();
            return taken;
        }

        FormatException Malformed(int at) => new(
            $"{Quoted.Plain(_path)}: line {text.AsSpan(0, at).Count('\n') + 1} cannot be read (expected SECTION {{ "
            + "MODULE required name=\"value\" ...; };)");
    }
}
