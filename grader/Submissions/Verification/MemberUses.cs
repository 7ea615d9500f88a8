using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Grader.Submissions;

/// <summary>Lists all references in a submission's assembly, from code, signatures, attributes and base types.</summary>
/// <remarks>References in compiler-generated types are left out if no statement of the student's causes them.</remarks>
internal static class MemberUses
{
    public static IEnumerable<MemberUse> Of(ModuleDefinition module) =>
        module.GetTypes().Where(type => !Synthesized.IsData(type)).SelectMany(Of);

    private static IEnumerable<MemberUse> Of(TypeDefinition type)
    {
        var named = type.Interfaces.Select(implemented => implemented.InterfaceType)
            .Concat(type.GenericParameters.SelectMany(Constraints))
            .Append(type.BaseType)
            .Where(reference => reference is not null)
            .SelectMany(Parts)
            .Concat(Attributes(type))
            .Select(part => new MemberUse(part, type));
        var members = type.Properties.SelectMany(property => Attributes(property).Select(part => new MemberUse(part, property)))
            .Concat(type.Events.SelectMany(happening => Attributes(happening).Select(part => new MemberUse(part, happening))))
            .Concat(type.Methods.SelectMany(Of));
        // A compiler-generated field stores a local variable, which is reported where the code uses it.
        return Synthesized.IsType(type) ? named.Concat(members) : named.Concat(type.Fields.SelectMany(Of)).Concat(members);
    }

    private static IEnumerable<MemberUse> Of(FieldDefinition field) =>
        Parts(field.FieldType).Concat(Attributes(field)).Select(part => new MemberUse(part, field));

    private static IEnumerable<MemberUse> Of(MethodDefinition method)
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
        GenericInstanceMethod made =>
            made.GenericArguments.SelectMany(Parts).Concat(Arguments(made.DeclaringType)).Append(made.ElementMethod),
        // The runtime gives an array of several dimensions its own methods, which are not members of the element type.
        MethodReference { DeclaringType: ArrayType array } => Parts(array),
        MethodReference method => Arguments(method.DeclaringType).Append(method),
        // A captured variable is reported where it gets its value.
        FieldReference field when Synthesized.IsType(field.DeclaringType) =>
            instruction.OpCode.Code == Mono.Cecil.Cil.Code.Ldfld ? [] : Parts(field.FieldType),
        FieldReference field => Arguments(field.DeclaringType).Append(field),
        TypeReference type => Parts(type),
        VariableDefinition variable => Parts(variable.VariableType),
        _ => Stored(instruction, body) is { } variable ? Parts(variable.VariableType) : [],
    };

    // The first four variables have special instructions.
    private static VariableDefinition? Stored(Instruction instruction, MethodBody body)
    {
        int index = instruction.OpCode.Code - Mono.Cecil.Cil.Code.Stloc_0;
        return index is >= 0 and <= 3 && index < body.Variables.Count ? body.Variables[index] : null;
    }

    private static IEnumerable<TypeReference> Constraints(GenericParameter parameter) =>
        parameter.Constraints.Select(constraint => constraint.ConstraintType);

    // Attribute arguments have no effect without reflection.
    private static IEnumerable<MemberReference> Attributes(ICustomAttributeProvider provider) =>
        provider.CustomAttributes.Select(attribute => attribute.Constructor);

    // The type itself is already part of the member's reference.
    private static IEnumerable<MemberReference> Arguments(TypeReference declaring) => declaring switch
    {
        GenericInstanceType instance => instance.GenericArguments.SelectMany(Parts),
        TypeSpecification other => Parts(other.ElementType),
        _ => [],
    };

    /// <summary>Lists the named types in a constructed type.</summary>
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
