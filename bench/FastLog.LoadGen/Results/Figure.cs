using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace FastLog.LoadGen.Results;

/// <summary>Something that is measured.</summary>
/// <param name="Name">The head of its column.</param>
/// <param name="Format">Of its values; null for three digits.</param>
/// <param name="IsMoreBetter">Whether a goal is a floor.</param>
/// <param name="Key">Its name in JSON, which is that of the field that holds it.</param>
[JsonConverter(typeof(KeyWriter))]
internal sealed record Figure(
    string Name, string? Format = null, bool IsMoreBetter = false, [CallerMemberName] string Key = "")
{
    public string Show(double? value) =>
        value?.ToString(Format ?? (value < 10 ? "N2" : value < 100 ? "N1" : "N0"), null) ?? "";

    internal sealed class KeyWriter : JsonConverter<Figure>
    {
        public override Figure Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new NotSupportedException();

        public override void Write(Utf8JsonWriter writer, Figure value, JsonSerializerOptions options) =>
            writer.WriteStringValue(JsonNamingPolicy.CamelCase.ConvertName(value.Key));
    }
}
