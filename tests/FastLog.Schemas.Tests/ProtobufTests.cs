using System.Text.Json.Nodes;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;
using static FastLog.Schemas.Tests.Sample;

namespace FastLog.Schemas.Tests;

public sealed class ProtobufTests
{
    private const string Order = """
        // An order.
        syntax = 'proto3'; package shop;
        import 'google/protobuf/timestamp.proto';
        message Order {
          message Line { sint32 count = 1; }
          enum State { NEW = 0; PAID = 1; }
          int64 order_id = 1; repeated Line lines = 3; map<int32, string> notes = 2 [deprecated=true];
          oneof payment { string card = 4; bytes token = 5; }
          google.protobuf.Timestamp at = 6; optional State state = 7; repeated fixed32 codes = 8;
          reserved 20, 30 to 40;
        }
        message Other {}
        service Shop { rpc Place(stream Order) returns (Other); }
        """;

    [Fact]
    public void The_canonical_form_has_Confluents_layout_and_keeps_every_option()
    {
        var schema = Proto("""
            syntax='proto3';option java_package='x';package a;/* gone */import 'confluent/meta.proto';
            message A{message B{}
            int32 n=1[(rules).int32.gt=0,(confluent.field_meta)={doc:'//',tags:['a']}];}
            """);
        var expected = """
            syntax = 'proto3';
            package a;

            import 'confluent/meta.proto';

            option java_package = 'x';

            message A {
              int32 n = 1 [(rules).int32.gt = 0, (confluent.field_meta) = { doc: '//', tags: ['a'] }];

              message B {}
            }

            """;
        Assert.Equal(Json(expected), schema.Canonical);
        Assert.Equal(schema.Canonical, Proto(schema.Canonical).Canonical);
    }

    [Fact]
    public void Text_and_descriptor_have_one_normalized_form()
    {
        var schema = Proto(Order);
        var serialized = schema.Format("serialized");
        Assert.Equal(schema.Normalized, Proto(serialized).Normalized);
        Assert.Contains("repeated .shop.Order.Line lines = 3;", schema.Normalized);
        var built = FileDescriptor.BuildFromByteStrings(
            [TimestampReflection.Descriptor.SerializedData, ByteString.FromBase64(serialized)]);
        Assert.True(built[1].MessageTypes[0].FindFieldByName("notes").IsMap);
    }

    [Fact]
    public void A_descriptor_of_protoc_is_printed_and_describes_its_own_bytes_as_Googles_library_does()
    {
        var file = DescriptorReflection.Descriptor;
        var schema = ParsedSchema.Parse(new(SchemaType.Protobuf, file.SerializedData.ToBase64()));
        var json = schema.ToJson((byte[])[2, 2, .. file.SerializedData]);

        var formatter = new JsonFormatter(JsonFormatter.Settings.Default.WithPreserveProtoFieldNames(true));
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(formatter.Format(file.ToProto())), JsonNode.Parse(json)));
        Assert.Equal(
            file.ToProto(), FileDescriptorProto.Parser.ParseFrom(schema.FromJson(json, "FileDescriptorProto")[2..]));
        Assert.Equal(schema.Canonical, ParsedSchema.Parse(new(SchemaType.Protobuf, schema.Canonical)).Canonical);
    }

    [Fact]
    public void A_custom_option_of_a_descriptor_is_printed()
    {
        var file = FileDescriptorProto.Parser.ParseFrom(ByteString.FromBase64(
            Proto3("import 'confluent/meta.proto'; message A { string s = 1; }").Format("serialized")));
        file.MessageType[0].Field[0].Options = FieldOptions.Parser.ParseFrom([0x82, 0x44, 5, 0x1A, 3, .. "PII"u8]);
        Assert.Contains(
            Json("string s = 1 [(confluent.field_meta) = { tags: 'PII' }];"),
            Proto(file.ToByteString().ToBase64()).Canonical);
    }

    [Fact]
    public void Records_become_JSON_and_back()
    {
        var json = Json("{'order_id':'-5','notes':{'0':'','7':'x'},'lines':[{'count':-2},{}],'token':'AP8=',"
            + "'at':'2024-02-29T12:00:00.250Z','state':'NEW','codes':[4294967295,0]}");
        var schema = Proto(Order);
        Assert.Equal(json, schema.ToJson(schema.FromJson(json)));
        Assert.Equal([0, 8, 5], schema.FromJson(Json("{'orderId':5,'card':null}")));
    }

    [Fact]
    public void A_nested_message_keeps_its_indexes_in_the_stored_text()
    {
        var stored = Proto(Proto(Proto(Order).Format("serialized")).Canonical);
        Assert.Equal([4, 0, 0, 8, 2], stored.FromJson(Json("{'count':1}"), "Order.Line"));
        Assert.Equal(Json("{'count':1}"), stored.ToJson(new byte[] { 4, 0, 0, 8, 2 }));
    }

    [Fact]
    public void Normalizing_leaves_the_messages_behind_a_map_their_indexes()
    {
        var schema = Proto3(
            "message A { map<string, int32> m = 1; message B { int32 b = 1; } message C { int32 c = 1; } }");
        Assert.Equal(Json("{'b':1}"), Proto(schema.Normalized).ToJson(schema.FromJson(Json("{'b':1}"), "A.B")));
    }

    [Fact]
    public void Group_is_a_name_like_any_other() =>
        Assert.Contains("oneof group {", Proto3("package group; message A { oneof group { bool a = 1; } }").Normalized);

    [Theory]
    [InlineData("struct", "Struct", "{'a':[1.5,null,'x',{'b':false}]}")]
    [InlineData("duration", "Duration", "'-0.000001s'")]
    [InlineData("timestamp", "Timestamp", "'1969-12-31T23:59:59.123456789Z'")]
    [InlineData("wrappers", "UInt64Value", "'18446744073709551615'")]
    [InlineData("field_mask", "FieldMask", "'fooBar.x,y'")]
    public void Well_known_types_have_the_JSON_that_Googles_library_gives_them(string file, string type, string json)
    {
        var schema = Proto3($"import 'google/protobuf/{file}.proto'; message A {{ google.protobuf.{type} v = 1; }}");
        IMessage[] known = [new Struct(), new Duration(), new Timestamp(), new UInt64Value(), new FieldMask()];
        var descriptor = known.Single(message => message.Descriptor.Name == type).Descriptor;
        var bytes = JsonParser.Default.Parse(Json(json), descriptor).ToByteArray();
        byte[] body = [0, 10, (byte)bytes.Length, .. bytes];
        Assert.Equal(body, schema.FromJson(Json($"{{'v':{json}}}")));
        Assert.Equal(Json($"{{'v':{json}}}"), schema.ToJson(body));
    }

    [Theory]
    [InlineData("{'nope':1}", "shop.Order has no field nope")]
    [InlineData("{'lines':[{'count':2147483648}]}", "shop.Order.Line.count: expected sint32")]
    [InlineData("{'card':'a','token':''}", "shop.Order.payment takes only one value")]
    [InlineData("{'at':'noon'}", "shop.Order.at: expected google.protobuf.Timestamp")]
    public void JSON_that_does_not_fit_is_refused(string json, string start) =>
        Assert.StartsWith(start, Refusal(() => Proto(Order).FromJson(Json(json))));

    [Theory]
    [InlineData("message A { int32 a = 1; int32 b = 1; }", "already in use")]
    [InlineData("message A { B b = 1; } message b {}", "the type B is not defined")]
    [InlineData("import '/etc/passwd';", "not among the schema's references")]
    [InlineData("message A { int32 a = 1;", "ends too early: \"message A\" has no closing }")]
    [InlineData("message A { enum E {", "ends too early: \"enum E\" has no closing }")]
    [InlineData("message A { int32 a =", "ends too early, after \"int32 a =\"")]
    [InlineData("message A {} }", "unexpected } after the end of \"message A\"")]
    [InlineData("message A { ]", "unexpected ] at the start of \"message A\"")]
    public void An_invalid_file_is_refused(string text, string reason) =>
        Assert.Contains(reason, Refusal(() => Proto3(text)));

    [Theory]
    [InlineData("int32 a = 1;", "bool b = 1; string c = 2;", "")]
    [InlineData("map<string, int32> a = 1;", "map<string, int64> b = 1;", "")]
    [InlineData("int32 a = 1;", "oneof o { int32 a = 1; int32 b = 2; }", "")]
    [InlineData("int32 a = 1;", "sint32 a = 1;", "FIELD_SCALAR_KIND_CHANGED")]
    [InlineData("bytes a = 1;", "A a = 1;", "FIELD_KIND_CHANGED")]
    [InlineData("A a = 1;", "B a = 1; message B {}", "FIELD_NAMED_TYPE_CHANGED")]
    [InlineData("optional int32 a = 1;", "repeated int32 a = 1;", "FIELD_NUMERIC_LABEL_CHANGED")]
    [InlineData("repeated int32 a = 1;", "int32 a = 1;", "FIELD_NO_LONGER_REPEATED")]
    [InlineData("repeated string a = 1;", "optional string a = 1;", "FIELD_NO_LONGER_REPEATED")]
    [InlineData("string a = 1;", "repeated string a = 1;", "")]
    [InlineData("message B {}", "", "MESSAGE_REMOVED")]
    [InlineData("oneof o { int32 a = 1; int32 b = 2; }", "oneof o { int32 a = 1; }", "ONEOF_FIELD_REMOVED")]
    [InlineData("int32 a = 1; int32 b = 2;", "oneof o { int32 a = 1; int32 b = 2; }", "MULTIPLE_FIELDS_MOVED_TO_ONEOF")]
    [InlineData(
        "oneof o { int32 a = 1; } int32 b = 2;",
        "oneof o { int32 a = 1; int32 b = 2; }",
        "FIELD_MOVED_TO_EXISTING_ONEOF")]
    [InlineData("oneof o { int32 a = 1; int32 b = 2; }", "oneof p { int32 a = 1; }", "ONEOF_FIELD_REMOVED")]
    [InlineData("oneof o { int32 a = 1; int32 b = 2; }", "oneof o { int32 a = 1; } int32 b = 2;", "")]
    [InlineData("oneof o { int32 a = 1; int32 b = 2; }", "", "")]
    public void Fields_are_compared_by_number(string writer, string reader, string rules) =>
        Assert.Equal(rules, Rules(Proto3($"message A {{ {reader} }}"), Proto3($"message A {{ {writer} }}")));

    [Fact]
    public void A_reference_that_no_import_names_stands_in_for_a_missing_import()
    {
        const string Text = "import 'b.proto'; message A { optional B b = 1; }";
        var other = ("other.proto", "message B { optional int32 n = 1; }");
        var schema = Proto(Text, other);
        Assert.Equal(Json("{'b':{'n':1}}"), schema.ToJson(schema.FromJson(Json("{'b':{'n':1}}"))));
        Assert.Contains("the import b.proto is not", Refusal(() => Proto("import 'other.proto'; " + Text, other)));
    }

    [Fact]
    public void An_imported_message_may_move_to_another_package()
    {
        static ParsedSchema From(string package, string type) => Proto(
            $"import 'b.proto'; message A {{ optional {package}.B b = 1; }}",
            ("b.proto", $"package {package}; message B {{ optional {type} n = 1; }}"));
        Assert.Equal("", Rules(From("v2", "int32"), From("v1", "int32")));
        Assert.Equal("FIELD_SCALAR_KIND_CHANGED", Rules(From("v2", "string"), From("v1", "int32")));
    }

    [Fact]
    public void Packages_required_fields_and_imported_messages_are_compared_too()
    {
        Assert.Equal("PACKAGE_CHANGED", Rules(Proto3("package a; message A {}"), Proto3("package b; message A {}")));
        var (without, with) = (Proto("message A {}"), Proto("message A { required int32 a = 1; }"));
        Assert.Equal("REQUIRED_FIELD_ADDED", Rules(with, without));
        Assert.Equal("REQUIRED_FIELD_REMOVED", Rules(without, with));

        static ParsedSchema Importing(string type) => Proto(
            "import 'b.proto'; message A { optional B b = 1; }",
            ("b.proto", $"message B {{ optional {type} n = 1; }}"));
        Assert.Equal(
            "B.n (field 1): int32 cannot be read as string (FIELD_SCALAR_KIND_CHANGED)",
            Importing("string").CheckReading(Importing("int32")).Single().ToString());
    }
}
