using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Grader.Submissions;

/// <summary>Lists the references to types and members in a submission's assembly, so that each can be checked against the lists of banned
/// and allowed APIs.</summary>
/// <remarks>
/// <para>It walks code, signatures, attributes and base types with Mono.Cecil, and takes constructed types apart:
/// <c>List&lt;Thread[]&gt;</c> counts as a use of both <c>List&lt;T&gt;</c> and <c>Thread</c>. A reference that this class misses escapes
/// both lists.</para>
/// <para>Compiler-generated types are walked too, because they hold the student's lambdas and async methods. Their field declarations are
/// left out, and so is the generated class that stores constant data, such as the contents of array initializers.</para>
/// <para>The assembly's own attributes and the instruction <c>calli</c> are left to <see cref="UnverifiableCode"/>. Some metadata is not
/// examined, such as custom modifiers, lists of explicit overrides, and attributes on type parameters.</para>
/// </remarks>
internal static class MemberUses
{
    public static IEnumerable<MemberUse> FindIn(ModuleDefinition module) =>
        module.GetTypes().Where(type => !Synthesized.IsConstantData(type)).SelectMany(UsesInType);

    private static IEnumerable<MemberUse> UsesInType(TypeDefinition type)
    {
        var inDeclaration = type.Interfaces.Select(implemented => implemented.InterfaceType)
            .Concat(type.GenericParameters.SelectMany(Constraints))
            .Append(type.BaseType)
            .Where(reference => reference is not null)
            .SelectMany(Parts)
            .Concat(AttributesOf(type))
            .Select(part => new MemberUse(part, type));
        var inMembers = type.Properties.SelectMany(property => AttributesOf(property).Select(part => new MemberUse(part, property)))
            .Concat(type.Events.SelectMany(eventDefinition =>
                AttributesOf(eventDefinition).Select(part => new MemberUse(part, eventDefinition))))
            .Concat(type.Methods.SelectMany(UsesInMethod));
        // Skip the field declarations of a generated type, because they have no source position. ReferencesIn reports their types at the
        // code that uses the fields.
        return Synthesized.IsGeneratedType(type)
            ? inDeclaration.Concat(inMembers)
            : inDeclaration.Concat(type.Fields.SelectMany(UsesInField)).Concat(inMembers);
    }

    private static IEnumerable<MemberUse> UsesInField(FieldDefinition field) =>
        Parts(field.FieldType).Concat(AttributesOf(field)).Select(part => new MemberUse(part, field));

    private static IEnumerable<MemberUse> UsesInMethod(MethodDefinition method)
    {
        var signature = method.Parameters.SelectMany(parameter => Parts(parameter.ParameterType).Concat(AttributesOf(parameter)))
            .Concat(Parts(method.ReturnType))
            .Concat(AttributesOf(method.MethodReturnType))
            .Concat(method.GenericParameters.SelectMany(Constraints).SelectMany(Parts))
            .Concat(AttributesOf(method))
            .Select(part => new MemberUse(part, method));
        return method.HasBody ? signature.Concat(UsesInBody(method)) : signature;
    }

    private static IEnumerable<MemberUse> UsesInBody(MethodDefinition method)
    {
        foreach (var instruction in method.Body.Instructions)
        {
            foreach (var part in ReferencesIn(instruction, method.Body))
                yield return new MemberUse(part, method, instruction);
        }

        foreach (var handler in method.Body.ExceptionHandlers.Where(handler => handler.CatchType is not null))
        {
            foreach (var part in Parts(handler.CatchType))
                yield return new MemberUse(part, method, handler.HandlerStart);
        }
    }

    // Lists the types and members that an instruction uses. The order of the arms matters: a GenericInstanceMethod is a MethodReference,
    // too.
    private static IEnumerable<MemberReference> ReferencesIn(Instruction instruction, MethodBody body) => instruction.Operand switch
    {
        GenericInstanceMethod genericMethod =>
            genericMethod.GenericArguments.SelectMany(Parts)
                .Concat(TypeArgumentsOf(genericMethod.DeclaringType))
                .Append(genericMethod.ElementMethod),
        // The runtime gives a multidimensional array methods of its own, such as Get and Set. They are not members of the element type, so
        // only the type counts as used.
        MethodReference { DeclaringType: ArrayType array } => Parts(array),
        MethodReference method => TypeArgumentsOf(method.DeclaringType).Append(method),
        // A field of a generated type is usually a local variable that the compiler has moved into a closure or a state machine. Report the
        // variable's type where it gets its value, and not again at each read (ldfld).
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
    private static IEnumerable<MemberReference> AttributesOf(ICustomAttributeProvider provider) =>
        provider.CustomAttributes.Select(attribute => attribute.Constructor);

    // For a member of List<Thread>, this lists Thread. List<T> is left out, because the check of a member covers its declaring type.
    private static IEnumerable<MemberReference> TypeArgumentsOf(TypeReference declaring) => declaring switch
    {
        GenericInstanceType instance => instance.GenericArguments.SelectMany(Parts),
        TypeSpecification other => Parts(other.ElementType),
        _ => [],
    };

    /// <summary>Takes a type apart into the named types that it consists of, by unwrapping generic instantiations, arrays and
    /// pointers.</summary>
    /// <remarks><see cref="TypeSpecification"/> is Cecil's base class for all such wrappers, so its arm must follow the specific
    /// ones.</remarks>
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
