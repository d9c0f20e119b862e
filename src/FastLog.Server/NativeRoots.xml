<linker>
  <!-- protobuf-net's parser finds words such as "sint32" and "repeated" among the fields of these nested enums. -->
  <assembly fullname="protobuf-net.Reflection">
    <type fullname="Google.Protobuf.Reflection.*/*" preserve="fields" />
  </assembly>
  <!-- The AWS SDK makes these two by their names to take on a role. It hides that from the compiler's warnings. -->
  <assembly fullname="AWSSDK.SecurityToken">
    <type fullname="Amazon.SecurityToken.AmazonSecurityTokenServiceClient" preserve="nothing">
      <method name=".ctor" />
    </type>
    <type fullname="Amazon.SecurityToken.AmazonSecurityTokenServiceConfig" preserve="nothing">
      <method name=".ctor" />
    </type>
  </assembly>
</linker>
