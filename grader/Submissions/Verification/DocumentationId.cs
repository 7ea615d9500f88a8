using System.Text;
using Mono.Cecil;

namespace Labs.Grader.Submissions;

/// <summary>Converts Mono.Cecil's references to documentation ids, so that they can be looked up in the lists of banned and allowed
/// APIs.</summary>
/// <remarks>A documentation id is the name that the C# compiler gives a symbol in XML documentation files, such as
/// <c>M:System.Threading.Tasks.Task.Delay(System.Int32)</c>. The C# specification defines the format, under "ID string format". Ids are
/// compared as plain strings, so any deviation from that format makes a ban miss its target.</remarks>
internal static class DocumentationId
{
    /// <summary>Returns the id of a type, such as <c>T:System.Threading.Tasks.Task`1</c>.</summary>
    /// <remarks>Cecil's <c>GetElementType</c> strips type arguments, so every <c>Task&lt;T&gt;</c> has the same id.</remarks>
    public static string Of(TypeReference type) => "T:" + Name(type.GetElementType());

    /// <summary>Returns all ids under which a member may be listed. A method that is named like an accessor, such as <c>get_Now</c>, has
    /// the id of its property or event in addition to its own.</summary>
    public static IEnumerable<string> Of(MemberReference member) => member switch
    {
        MethodReference method => Of(method),
        FieldReference field => [$"F:{Name(field.DeclaringType.GetElementType())}.{field.Name}"],
        TypeReference type => [Of(type)],
        _ => [],
    };

    private static IEnumerable<string> Of(MethodReference method)
    {
        string type = Name(method.DeclaringType.GetElementType());
        string arity = method.HasGenericParameters ? $"``{method.GenericParameters.Count}" : "";
        // Conversion operators can differ in their return type alone, so their ids include it.
        string result = method.Name is "op_Implicit" or "op_Explicit" ? "~" + SignatureType(method.ReturnType) : "";
        string[] parameters = [.. method.Parameters.Select(parameter => SignatureType(parameter.ParameterType))];
        // The dots in a method's own name become '#', so a constructor is #ctor.
        yield return $"M:{type}.{method.Name.Replace('.', '#')}{arity}{List(parameters)}{result}";
        if (method.Name.Split('_', 2) is not [var prefix, var name]) yield break;
        if (prefix == "get") yield return $"P:{type}.{name}{List(parameters)}";
        // A setter's last parameter is the new value. Only the others, those of an indexer, are part of the property's id.
        if (prefix == "set") yield return $"P:{type}.{name}{List(parameters.SkipLast(1))}";
        if (prefix is "add" or "remove") yield return $"E:{type}.{name}";
    }

    private static string List(IEnumerable<string> parameters) => string.Join(',', parameters) is { Length: > 0 } list ? $"({list})" : "";

    private static string Name(TypeReference type)
    {
        if (type.DeclaringType is { } outer) return $"{Name(outer)}.{type.Name}";
        return type.Namespace.Length == 0 ? type.Name : $"{type.Namespace}.{type.Name}";
    }

    // Formats a type as it appears in a signature. A type parameter is written by position: `0 for a type's first, ``0 for a method's.
    private static string SignatureType(TypeReference type) => type switch
    {
        GenericParameter parameter => (parameter.Type == GenericParameterType.Type ? "`" : "``") + parameter.Position,
        ByReferenceType reference => SignatureType(reference.ElementType) + "@",
        PointerType pointer => SignatureType(pointer.ElementType) + "*",
        ArrayType array => SignatureType(array.ElementType) + ArraySuffix(array),
        GenericInstanceType instance => GenericInstance(instance.ElementType, new Queue<TypeReference>(instance.GenericArguments)),
        FunctionPointerType => "=FUNC",
        // The arms above match subclasses of TypeSpecification, so they must come first. This arm drops wrappers such as modifiers.
        TypeSpecification other => SignatureType(other.ElementType),
        _ => Name(type),
    };

    // A vector is an ordinary array with one dimension. The format writes int[,] with its lower bounds, as System.Int32[0:,0:].
    private static string ArraySuffix(ArrayType array) =>
        array.IsVector ? "[]" : $"[{string.Join(',', Enumerable.Repeat("0:", array.Rank))}]";

    // Formats an instantiated generic type, as in System.Collections.Generic.List{System.Int32}. Metadata puts the type arguments of a
    // nested type and of its outer types into one list, outermost first. So each level takes its own arguments from the shared queue, as
    // many as the number after the backtick in its name.
    private static string GenericInstance(TypeReference type, Queue<TypeReference> arguments)
    {
        string outer = type.DeclaringType is { } declaring ? GenericInstance(declaring, arguments) + "."
            : type.Namespace.Length > 0 ? type.Namespace + "."
            : "";
        if (type.Name.Split('`') is not [var name, var arity]) return outer + type.Name;
        var ownArguments = Enumerable.Range(0, int.Parse(arity, System.Globalization.CultureInfo.InvariantCulture))
            .Select(_ => SignatureType(arguments.Dequeue()));
        return new StringBuilder(outer).Append(name).Append('{').AppendJoin(',', ownArguments).Append('}').ToString();
    }
}
