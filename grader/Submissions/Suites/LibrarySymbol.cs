using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace Labs.Grader.Submissions;

/// <summary>Identifies a type or member of one of Labs' libraries, so that a compiled test suite can be checked for references to things
/// that the running release lacks.</summary>
/// <remarks><see cref="UsedBy"/> lists an assembly's references, and <see cref="DefinedBy"/> a library's definitions. Both only read
/// metadata, and load no code. Their results are compared by record equality, so both must spell a name in exactly the same way.</remarks>
/// <param name="Library">The name of the assembly, such as <c>Labs.Testing</c>.</param>
/// <param name="Type">The type's full name.</param>
/// <param name="Member">The name of a method or field; empty for the type itself. A property appears as its accessors, such as
/// <c>get_Now</c>.</param>
/// <param name="Signature">A method's signature or a field's type. It is empty for a type, and for a property that is set by a named
/// argument of an attribute, which is matched by name alone.</param>
internal sealed record LibrarySymbol(string Library, string Type, string Member = "", string Signature = "")
{
    // The callbacks with which the Decode methods turn a binary signature into text.
    private static MetadataNames Names => MetadataNames.Instance;

    /// <summary>Lists the types and members of certain libraries that an assembly refers to.</summary>
    /// <param name="assembly">The path of the assembly's file.</param>
    /// <param name="isLibrary">Given an assembly's name, tells whether it is one of those libraries.</param>
    public static List<LibrarySymbol> UsedBy(string assembly, Func<string, bool> isLibrary)
    {
        using var file = new PEReader(File.OpenRead(assembly));
        var reader = file.GetMetadataReader();
        Dictionary<EntityHandle, LibrarySymbol> used = [];
        // An assembly's metadata has a table of the external types that it uses, and a table of the external members. The types must be
        // read first, because a member's row names only its declaring type (Parent), and not the library.
        foreach (var type in reader.TypeReferences)
        {
            if (AssemblyOf(reader, type) is { } library && isLibrary(library))
                used[type] = new LibrarySymbol(library, MetadataNames.Of(reader, type));
        }

        foreach (var handle in reader.MemberReferences)
        {
            var member = reader.GetMemberReference(handle);
            if (!used.TryGetValue(WithoutTypeArguments(reader, member.Parent), out var owner)) continue;
            string signature = member.GetKind() == MemberReferenceKind.Field
                ? member.DecodeFieldSignature(Names, genericContext: null)
                : MetadataNames.Of(member.DecodeMethodSignature(Names, genericContext: null));
            used[handle] = owner with { Member = reader.GetString(member.Name), Signature = signature };
        }

        // A named argument, as in [Example(Size = 3)], needs the property's setter. But it creates no member reference, so it must be found
        // in the attribute's data.
        List<LibrarySymbol> symbols = [.. used.Values];
        foreach (var handle in reader.CustomAttributes)
        {
            var attribute = reader.GetCustomAttribute(handle);
            if (!used.TryGetValue(attribute.Constructor, out var constructor)) continue;
            foreach (var property in attribute.DecodeValue(Names).NamedArguments)
                symbols.Add(constructor with { Member = $"set_{property.Name}", Signature = "" });
        }

        return symbols;
    }

    /// <summary>Lists the public and protected types and members of the library at the given path.</summary>
    public static HashSet<LibrarySymbol> DefinedBy(string library)
    {
        using var file = new PEReader(File.OpenRead(library));
        var reader = file.GetMetadataReader();
        string assembly = reader.GetString(reader.GetAssemblyDefinition().Name);
        HashSet<LibrarySymbol> defined = [];
        foreach (var handle in reader.TypeDefinitions)
        {
            var type = reader.GetTypeDefinition(handle);
            if (!IsVisible(reader, type)) continue;
            var owner = new LibrarySymbol(assembly, MetadataNames.Of(reader, handle));
            defined.Add(owner);
            foreach (var method in type.GetMethods().Select(reader.GetMethodDefinition))
            {
                // Family means protected. All lower values are private or restricted to the assembly.
                if ((method.Attributes & MethodAttributes.MemberAccessMask) < MethodAttributes.Family) continue;
                var nameOnly = owner with { Member = reader.GetString(method.Name) };
                // Also list the method without its signature, to match the setters that UsedBy derives from attributes.
                defined.UnionWith([nameOnly, nameOnly with { Signature = MetadataNames.Of(method.DecodeSignature(Names, null)) }]);
            }

            foreach (var field in type.GetFields().Select(reader.GetFieldDefinition))
            {
                if ((field.Attributes & FieldAttributes.FieldAccessMask) < FieldAttributes.Family) continue;
                defined.Add(owner with { Member = reader.GetString(field.Name), Signature = field.DecodeSignature(Names, null) });
            }
        }

        return defined;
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

    // Returns the name of the assembly that declares a type, or null if the reference points to no other assembly. The scope of a nested
    // type is its outer type.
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

    // Maps an instantiation such as Cluster<Server> to the generic type Cluster<TServer>, which declares the members. An instantiation is
    // encoded as the code GenericTypeInstance, a code for class or struct, and then the handle of the generic type.
    private static EntityHandle WithoutTypeArguments(MetadataReader reader, EntityHandle type)
    {
        if (type.Kind != HandleKind.TypeSpecification) return type;
        var signature = reader.GetBlobReader(reader.GetTypeSpecification((TypeSpecificationHandle)type).Signature);
        if (signature.ReadSignatureTypeCode() != SignatureTypeCode.GenericTypeInstance) return type;
        signature.ReadSignatureTypeCode();
        return signature.ReadTypeHandle();
    }
}
