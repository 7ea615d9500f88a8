using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Grader.Submissions;

/// <summary>Lists the references to types and members in a submission's assembly, so that each can be checked against the lists of banned
/// and allowed APIs.</summary>
/// <remarks>
/// <para>It walks code, signatures, attributes and base types, and takes constructed types apart: <c>List&lt;Thread[]&gt;</c> counts as a
/// use of both <c>List&lt;T&gt;</c> and <c>Thread</c>. A reference that this class misses escapes the check of the assembly.</para>
/// <para>Compiler-generated types are walked too, because they hold the student's lambdas and async methods. Only their field declarations,
/// and the compiler's storage for constant data, are left out.</para>
/// </remarks>
internal static class MemberUses
{
    public static IEnumerable<MemberUse> FindIn(ModuleDefinition module) =>
        module.GetTypes().Where(type => !Synthesized.IsConstantData(type)).SelectMany(FindIn);

    private static IEnumerable<MemberUse> FindIn(TypeDefinition type)
    {
        var inDeclaration = type.Interfaces.Select(implemented => implemented.InterfaceType)
            .Concat(type.GenericParameters.SelectMany(Constraints))
            .Append(type.BaseType)
            .Where(reference => reference is not null)
            .SelectMany(Parts)
            .Concat(Attributes(type))
            .Select(part => new MemberUse(part, type));
        var inMembers = type.Properties.SelectMany(property => Attributes(property).Select(part => new MemberUse(part, property)))
            .Concat(type.Events.SelectMany(eventDefinition =>
                Attributes(eventDefinition).Select(part => new MemberUse(part, eventDefinition))))
            .Concat(type.Methods.SelectMany(FindIn));
        // A field of a compiler-generated type holds a local variable. Its type is reported at the code that uses the field, which has a
        // source position.
        return Synthesized.IsGeneratedType(type)
            ? inDeclaration.Concat(inMembers)
            : inDeclaration.Concat(type.Fields.SelectMany(FindIn)).Concat(inMembers);
    }

    private static IEnumerable<MemberUse> FindIn(FieldDefinition field) =>
        Parts(field.FieldType).Concat(Attributes(field)).Select(part => new MemberUse(part, field));

    private static IEnumerable<MemberUse> FindIn(MethodDefinition method)
    {
        var signature = method.Parameters.SelectMany(parameter => Parts(parameter.ParameterType).Concat(Attributes(parameter)))
            .Concat(Parts(method.ReturnType))
            .Concat(Attributes(method.MethodReturnType))
            .Concat(method.GenericParameters.SelectMany(Constraints).SelectMany(Parts))
            .Concat(Attributes(method))
            .Select(part => new MemberUse(part, method));
        return method.HasBody ? signature.Concat(Code(method)) : signature;
    }

    private static IEnumerable<MemberUse> Code(MethodDefinition method)
    {
        foreach (var instruction in method.Body.Instructions)
        {
            foreach (var part in Operand(instruction, method.Body))
                yield return new MemberUse(part, method, instruction);
        }

        foreach (var handler in method.Body.ExceptionHandlers.Where(handler => handler.CatchType is not null))
        {
            foreach (var part in Parts(handler.CatchType))
                yield return new MemberUse(part, method, handler.HandlerStart);
        }
    }

    private static IEnumerable<MemberReference> Operand(Instruction instruction, MethodBody body) => instruction.Operand switch
    {
        GenericInstanceMethod genericMethod =>
            genericMethod.GenericArguments.SelectMany(Parts)
                .Concat(TypeArgumentsOf(genericMethod.DeclaringType))
                .Append(genericMethod.ElementMethod),
        // The runtime gives a multidimensional array methods of its own, such as Get and Set. They are not members of the element type, so
        // only the type counts as used.
        MethodReference { DeclaringType: ArrayType array } => Parts(array),
        MethodReference method => TypeArgumentsOf(method.DeclaringType).Append(method),
        // Such a field is usually a local variable that the compiler has moved into a closure or a state machine. Its type is reported
        // where the variable gets its value, and not again at each read (ldfld).
        FieldReference field when Synthesized.IsGeneratedType(field.DeclaringType) =>
            instruction.OpCode.Code == Mono.Cecil.Cil.Code.Ldfld ? [] : Parts(field.FieldType),
        FieldReference field => TypeArgumentsOf(field.DeclaringType).Append(field),
        TypeReference type => Parts(type),
        VariableDefinition variable => Parts(variable.VariableType),
        _ => LocalStoredBy(instruction, body) is { } variable ? Parts(variable.VariableType) : [],
    };

    // The instructions stloc.0 to stloc.3 store to the first four local variables, and have no operand that names the variable. Returns
    // null for any other instruction.
    private static VariableDefinition? LocalStoredBy(Instruction instruction, MethodBody body)
    {
        int index = instruction.OpCode.Code - Mono.Cecil.Cil.Code.Stloc_0;
        return index is >= 0 and <= 3 && index < body.Variables.Count ? body.Variables[index] : null;
    }

    private static IEnumerable<TypeReference> Constraints(GenericParameter parameter) =>
        parameter.Constraints.Select(constraint => constraint.ConstraintType);

    // An attribute counts as a use of its constructor. Its arguments are ignored, because they have no effect without reflection.
    private static IEnumerable<MemberReference> Attributes(ICustomAttributeProvider provider) =>
        provider.CustomAttributes.Select(attribute => attribute.Constructor);

    // Lists the types in the type arguments of a member's declaring type. The declaring type itself is checked along with the member.
    private static IEnumerable<MemberReference> TypeArgumentsOf(TypeReference declaring) => declaring switch
    {
        GenericInstanceType instance => instance.GenericArguments.SelectMany(Parts),
        TypeSpecification other => Parts(other.ElementType),
        _ => [],
    };

    /// <summary>Takes a type apart into the named types that it consists of, by unwrapping generic instantiations, arrays and
    /// pointers.</summary>
    private static IEnumerable<MemberReference> Parts(TypeReference type) => type switch
    {
        GenericInstanceType instance => instance.GenericArguments.SelectMany(Parts).Append(instance.ElementType),
        FunctionPointerType pointer => pointer.Parameters.SelectMany(p => Parts(p.ParameterType)).Concat(Parts(pointer.ReturnType)),
        TypeSpecification other => Parts(other.ElementType),
        GenericParameter => [],
        _ => [type],
    };
}

/// <summary>A reference in a submission's assembly to a type or a member.</summary>
/// <param name="Member">The definition of the type or member, without type arguments.</param>
/// <param name="Within">The type or member that contains the reference.</param>
/// <param name="At">The instruction; null for a reference in a signature or an attribute.</param>
internal sealed record MemberUse(MemberReference Member, IMemberDefinition Within, Instruction? At = null);
