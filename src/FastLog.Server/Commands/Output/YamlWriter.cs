using System.Text.Json;
using FastLog.Operations;

namespace FastLog.Server.Commands.Output;

/// <summary>Turns each JSON document that is printed through it into YAML; other text passes as it is.</summary>
internal sealed class YamlWriter(Stream stream) : StreamWriter(stream)
{
    public override void WriteLine(string? value) =>
        base.WriteLine(value is ['{' or '[', ..] ? YamlText.Of(JsonElement.Parse(value)) : value);
}
