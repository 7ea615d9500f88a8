using System.Collections.Immutable;
using System.Reflection.Metadata;

namespace Labs.Grader.Submissions;

/// <summary>Formats the types and signatures in an assembly's metadata as text, so that a reference in one assembly can be compared with a
/// definition in another.</summary>
/// <remarks>
/// <para>The text need not be valid C#, but a reference and its definition must give the same text. The instance methods are callbacks that
/// <c>System.Reflection.Metadata</c> invokes while it decodes a signature or an attribute.</para>
/// <para>Mono.Cecil could do the same job. But the comparison runs at the start of every command that loads a suite, and only .NET's own
/// reader is precompiled, so it starts faster.</para>
/// </remarks>
internal sealed class MetadataNames : ISignatureTypeProvider<string, object?>, ICustomAttributeTypeProvider<string>
{
    private const string SystemType = "System.Type";

    public static MetadataNames Instance { get; } = new();

    /// <summary>Formats the signature of a method, as in <c>static Int32 `0(String, Boolean)</c>, where <c>`0</c> is the number of type
    /// parameters.</summary>
    public static string Of(MethodSignature<string> method)
    {
        string kind = method.Header.IsInstance ? "instance" : "static";
        return $"{kind} {method.ReturnType} `{method.GenericParameterCount}({string.Join(", ", method.ParameterTypes)})";
    }

    /// <summary>Returns the full name of a type that the assembly declares.</summary>
    public static string Of(MetadataReader reader, TypeDefinitionHandle handle)
    {
        var type = reader.GetTypeDefinition(handle);
        string outer = type.IsNested ? Of(reader, type.GetDeclaringType()) : reader.GetString(type.Namespace);
        return $"{outer}.{reader.GetString(type.Name)}";
    }

    /// <summary>Returns the full name of a type of another assembly.</summary>
    public static string Of(MetadataReader reader, TypeReferenceHandle handle)
    {
        var type = reader.GetTypeReference(handle);
        string outer = type.ResolutionScope.Kind == HandleKind.TypeReference
            ? Of(reader, (TypeReferenceHandle)type.ResolutionScope)
            : reader.GetString(type.Namespace);
        return $"{outer}.{reader.GetString(type.Name)}";
    }

    public string GetTypeFromDefinition(MetadataReader reader, TypeDefinitionHandle handle, byte rawTypeKind) => Of(reader, handle);

    public string GetTypeFromReference(MetadataReader reader, TypeReferenceHandle handle, byte rawTypeKind) => Of(reader, handle);

    public string GetTypeFromSpecification(
        MetadataReader reader, object? genericContext, TypeSpecificationHandle handle, byte rawTypeKind) =>
        reader.GetTypeSpecification(handle).DecodeSignature(this, genericContext);

    public string GetPrimitiveType(PrimitiveTypeCode typeCode) => typeCode.ToString();

    public string GetSZArrayType(string elementType) => $"{elementType}[]";

    public string GetArrayType(string elementType, ArrayShape shape) => $"{elementType}[{shape.Rank}]";

    public string GetByReferenceType(string elementType) => $"{elementType}&";

    public string GetPointerType(string elementType) => $"{elementType}*";

    public string GetPinnedType(string elementType) => elementType;

    public string GetFunctionPointerType(MethodSignature<string> signature) => Of(signature);

    public string GetGenericInstantiation(string genericType, ImmutableArray<string> typeArguments) =>
        $"{genericType}<{string.Join(", ", typeArguments)}>";

    // As in IL, type parameters are written by position: !0 is the first one of the type, and !!0 the first one of the method.
    public string GetGenericTypeParameter(object? genericContext, int index) => $"!{index}";

    public string GetGenericMethodParameter(object? genericContext, int index) => $"!!{index}";

    public string GetModifiedType(string modifier, string unmodifiedType, bool isRequired) => $"{unmodifiedType} {modifier}";

    public string GetSystemType() => SystemType;

    public bool IsSystemType(string type) => type == SystemType;

    public string GetTypeFromSerializedName(string name) => name;

    // An attribute's data doesn't say how large an enum argument is, so the decoder asks. No attribute of Labs takes an enum of another
    // size.
    public PrimitiveTypeCode GetUnderlyingEnumType(string type) => PrimitiveTypeCode.Int32;
}
