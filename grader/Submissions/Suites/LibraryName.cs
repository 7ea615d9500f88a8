using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace Labs.Grader.Submissions;

/// <summary>A type or member of one of Labs' libraries, in the form in which compiled code refers to it.</summary>
/// <param name="Library">The name of the assembly, such as <c>Labs.Testing</c>.</param>
/// <param name="Type">The type's full name.</param>
/// <param name="Member">The name of a method or field; empty for the type itself. A property is its methods, such as
/// <c>get_Now</c>.</param>
/// <param name="Signature">The member's types; empty for a property that an attribute sets, because an attribute stores only the
/// name.</param>
internal sealed record LibraryName(string Library, string Type, string Member = "", string Signature = "")
{
    private static MetadataNames Names => MetadataNames.Instance;

    /// <summary>Lists the names that an assembly needs from some libraries.</summary>
    /// <param name="isLibrary">Whether an assembly of this name is one of those libraries.</param>
    public static List<LibraryName> UsedBy(string assembly, Func<string, bool> isLibrary)
    {
        using var file = new PEReader(File.OpenRead(assembly));
        var reader = file.GetMetadataReader();
        Dictionary<EntityHandle, LibraryName> used = [];
        foreach (var type in reader.TypeReferences)
        {
            if (AssemblyOf(reader, type) is { } library && isLibrary(library))
                used[type] = new LibraryName(library, MetadataNames.Of(reader, type));
        }

        foreach (var handle in reader.MemberReferences)
        {
            var member = reader.GetMemberReference(handle);
            if (!used.TryGetValue(WithoutTypeArguments(reader, member.Parent), out var owner)) continue;
            string signature = member.GetKind() == MemberReferenceKind.Field
                ? member.DecodeFieldSignature(Names, null)
                : MetadataNames.Of(member.DecodeMethodSignature(Names, null));
            used[handle] = owner with { Member = reader.GetString(member.Name), Signature = signature };
        }

        List<LibraryName> names = [.. used.Values];
        foreach (var handle in reader.CustomAttributes)
        {
            var attribute = reader.GetCustomAttribute(handle);
            if (!used.TryGetValue(attribute.Constructor, out var constructor)) continue;
            foreach (var property in attribute.DecodeValue(Names).NamedArguments)
                names.Add(constructor with { Member = $"set_{property.Name}", Signature = "" });
        }

        return names;
    }

    /// <summary>Lists the names in a library that code outside it can use.</summary>
    public static HashSet<LibraryName> OfferedBy(string library)
    {
        using var file = new PEReader(File.OpenRead(library));
        var reader = file.GetMetadataReader();
        string assembly = reader.GetString(reader.GetAssemblyDefinition().Name);
        HashSet<LibraryName> offered = [];
        foreach (var handle in reader.TypeDefinitions)
        {
            var type = reader.GetTypeDefinition(handle);
            if (!IsVisible(reader, type)) continue;
            var owner = new LibraryName(assembly, MetadataNames.Of(reader, handle));
            offered.Add(owner);
            foreach (var method in type.GetMethods().Select(reader.GetMethodDefinition))
            {
                if ((method.Attributes & MethodAttributes.MemberAccessMask) < MethodAttributes.Family) continue;
                var named = owner with { Member = reader.GetString(method.Name) };
                offered.UnionWith([named, named with { Signature = MetadataNames.Of(method.DecodeSignature(Names, null)) }]);
            }

            foreach (var field in type.GetFields().Select(reader.GetFieldDefinition))
            {
                if ((field.Attributes & FieldAttributes.FieldAccessMask) < FieldAttributes.Family) continue;
                offered.Add(owner with { Member = reader.GetString(field.Name), Signature = field.DecodeSignature(Names, null) });
            }
        }

        return offered;
    }

    /// <inheritdoc/>
    public override string ToString() => Member.Length == 0 ? Type : $"{Type}.{Member.TrimStart('.')}";

    private static bool IsVisible(MetadataReader reader, TypeDefinition type) => (type.Attributes & TypeAttributes.VisibilityMask) switch
    {
        TypeAttributes.Public => true,
        TypeAttributes.NestedPublic or TypeAttributes.NestedFamily or TypeAttributes.NestedFamORAssem =>
            IsVisible(reader, reader.GetTypeDefinition(type.GetDeclaringType())),
        _ => false,
    };

    private static string? AssemblyOf(MetadataReader reader, TypeReferenceHandle type)
    {
        var scope = reader.GetTypeReference(type).ResolutionScope;
        return scope.Kind switch
        {
            HandleKind.AssemblyReference => reader.GetString(reader.GetAssemblyReference((AssemblyReferenceHandle)scope).Name),
            HandleKind.TypeReference => AssemblyOf(reader, (TypeReferenceHandle)scope),
            _ => null,
        };
    }

    // A member of Cluster<Server> is declared in Cluster<TServer>. The signature of such a type has two codes, and then the generic type.
    private static EntityHandle WithoutTypeArguments(MetadataReader reader, EntityHandle type)
    {
        if (type.Kind != HandleKind.TypeSpecification) return type;
        var signature = reader.GetBlobReader(reader.GetTypeSpecification((TypeSpecificationHandle)type).Signature);
        if (signature.ReadSignatureTypeCode() != SignatureTypeCode.GenericTypeInstance) return type;
        signature.ReadSignatureTypeCode();
        return signature.ReadTypeHandle();
    }
}
