using Google.Protobuf.Reflection;

namespace FastLog.Schemas.ProtobufSchemas;

/// <summary>The imports that need no reference. protobuf-net brings most of Google's.</summary>
internal static class BuiltInFiles
{
    private static readonly Dictionary<string, string> Others = new()
    {
        ["confluent/meta.proto"] = """
            syntax = "proto3";
            package confluent;
            import "google/protobuf/descriptor.proto";
            message Meta {
              string doc = 1; map<string, string> params = 2; repeated string tags = 3; repeated Rule rules = 4;
            }
            message Rule { string name = 1; string doc = 2; string expr = 3; string sql = 4; }
            extend google.protobuf.FileOptions { Meta file_meta = 1088; }
            extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
            extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
            extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
            extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; }
            """,
        ["confluent/type/decimal.proto"] = """
            syntax = "proto3";
            package confluent.type;
            message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }
            """,
        ["confluent/type/variant.proto"] = """
            syntax = "proto3";
            package confluent.type;
            message Variant { bytes metadata = 1; bytes value = 2; }
            """,
        ["google/type/decimal.proto"] = """
            syntax = "proto3";
            package google.type;
            message Decimal { string value = 1; }
            """,
        ["google/type/interval.proto"] = """
            syntax = "proto3";
            package google.type;
            import "google/protobuf/timestamp.proto";
            message Interval { google.protobuf.Timestamp start_time = 1; google.protobuf.Timestamp end_time = 2; }
            """,
        ["google/type/phone_number.proto"] = """
            syntax = "proto3";
            package google.type;
            message PhoneNumber {
              message ShortCode { string region_code = 1; string number = 2; }
              oneof kind { string e164_number = 1; ShortCode short_code = 2; }
              string extension = 3;
            }
            """,
    };

    public static string? Find(string path)
    {
        using var stream = path.StartsWith("google/", StringComparison.Ordinal)
            ? typeof(FileDescriptorSet).Assembly.GetManifestResourceStream("ProtoBuf." + path.Replace('/', '.'))
            : null;
        using var reader = stream is null ? null : new StreamReader(stream);

        // Confluent's Python client has its decimal under confluent/types.
        return reader?.ReadToEnd() ?? Others.GetValueOrDefault(path.Replace("confluent/types/", "confluent/type/"));
    }
}
