using FastLog.Server.Commands.Output;
using FastLog.Storage;

namespace FastLog.Server.Commands.Profiles;

/// <summary>A user's profiles: one file each in a folder, and a file that names the default one.</summary>
/// <param name="environment">Reads an environment variable.</param>
internal sealed class ProfileStore(Func<string, string?> environment)
{
    /// <summary>The environment variable that names the default profile of one shell.</summary>
    public const string NameVariable = "FASTLOG_PROFILE";

    private const string Extension = ".properties";

    private readonly string _folder = Path.Combine(
        environment("XDG_CONFIG_HOME") is ['/', ..] config
            ? config
            : Path.Combine(
                Environment.GetFolderPath(
                    Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify),
                ".config"),
        "fastlog",
        "profiles");

    /// <summary>The profile of commands that name neither a profile nor an address; null for none.</summary>
    public string? DefaultName => environment(NameVariable) is { Length: > 0 } name ? name : ChosenName;

    private string DefaultPath => Path.Combine(_folder, "default");

    private string? ChosenName =>
        File.Exists(DefaultPath) && File.ReadAllText(DefaultPath).Trim() is { Length: > 0 } name ? name : null;

    /// <summary>The profiles of the user who runs the command.</summary>
    public static ProfileStore OfUser() => new(Environment.GetEnvironmentVariable);

    /// <summary>The text of a properties file.</summary>
    public static string TextOf(Dictionary<string, string> properties) =>
        string.Concat(properties.Select(pair => $"{Escape(pair.Key, "=: #!")}={Escape(pair.Value, "")}\n"));

    /// <summary>The names of all profiles, sorted.</summary>
    public IReadOnlyList<string> Names() => Directory.Exists(_folder)
        ? [.. Directory.EnumerateFiles(_folder, $"*{Extension}")
            .Select(path => Path.GetFileNameWithoutExtension(path)).Where(IsName).Order(StringComparer.Ordinal)]
        : [];

    /// <summary>Reads a profile.</summary>
    /// <exception cref="FormatException">It does not exist, or cannot be read.</exception>
    public Profile Read(string name)
    {
        var profile = new Profile(name, ExistingPathOf(name), []);
        profile.Load(profile.Path);
        return profile;
    }

    /// <summary>Reads a profile, or begins an empty one.</summary>
    public Profile ReadOrCreate(string name) =>
        new PosixFileSystem().FileExists(PathOf(name)) ? Read(name) : new(name, PathOf(name), []);

    /// <summary>Writes a profile.</summary>
    public void Write(Profile profile) => Replace(profile.Path, TextOf(profile.Properties));

    /// <summary>Makes a profile the default one; null for none.</summary>
    public void Use(string? name) => Replace(DefaultPath, name is null ? "" : $"{Read(name).Name}\n");

    /// <summary>Deletes a profile, also one that cannot be read.</summary>
    public void Delete(string name)
    {
        File.Delete(ExistingPathOf(name));
        if (ChosenName == name)
        {
            Use(null);
        }
    }

    private static bool IsName(string name) => name.Length > 0 && char.IsLetterOrDigit(name[0])
        && name.All(c => char.IsLetterOrDigit(c) || c is '-' or '_' or '.');

    // Java reads these files as Latin-1, so only ASCII means the same to Kafka's tools.
    private static string Escape(string text, string special) => string.Concat(text.Select(c =>
        c is < ' ' or > '~' ? $"\\u{(int)c:x4}"
        : c == '\\' || special.Contains(c, StringComparison.Ordinal) ? $"\\{c}"
        : $"{c}"));

    private string PathOf(string name) => IsName(name)
        ? Path.Combine(_folder, name + Extension)
        : throw new FormatException(
            $"'{ShownText.Of(name)}' is not a valid profile name: begin with a letter or digit, then use letters, "
            + "digits and - _ .");

    private string ExistingPathOf(string name) => File.Exists(PathOf(name))
        ? PathOf(name)
        : throw new FormatException($"profile {name} does not exist{NameSuggestion.Question(name, Names())}");

    private void Replace(string path, string text)
    {
        Directory.CreateDirectory(_folder);
        SecretFile.Write(path, text);
    }
}
