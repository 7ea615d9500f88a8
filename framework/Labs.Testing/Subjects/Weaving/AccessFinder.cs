using Labs.Framework;
using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Recognizes the instructions of a method that read or write a field or a collection, for <see cref="FieldWeaver"/>.</summary>
/// <remarks>A missing read is harmless. But if a write is missing, a report attributes its change to another line that wrote the same
/// value. So whatever may write gets a mark. If the line of the write can't be known, the mark has none, and a report then shows no
/// line.</remarks>
/// <param name="body">Its macros must have been expanded with <c>SimplifyMacros</c>.</param>
internal sealed class AccessFinder(MethodBody body)
{
    private const int Receiver = LibraryCalls.Receiver;

    // Collection methods whose first argument is a key or an index.
    private static readonly string[] LookupMethods = ["get_Item", "TryGetValue", "GetValueOrDefault", "ContainsKey"];

    // These methods take a key only in a dictionary or a set. In a list, their argument is a value to search for.
    private static readonly string[] DictionaryOrSetLookups = ["Contains", "TryAdd", "Remove"];

    private UseKind Assigns => body.Method.IsConstructor ? UseKind.InitializesField : UseKind.WritesField;

    /// <summary>Whether the compiler has written a method, such as an accessor of an auto-property.</summary>
    /// <remarks>Lambdas and local functions may be marked <c>[CompilerGenerated]</c> too, but the student wrote them. Their names start
    /// with an angle bracket.</remarks>
    public static bool HasNoSourceCode(MethodDefinition method) => !method.Name.StartsWith('<')
        && method.CustomAttributes.Any(attribute => attribute.AttributeType.Name == "CompilerGeneratedAttribute");

    /// <summary>Returns the access that an instruction makes; null if it needs no mark.</summary>
    /// <remarks>A mark names an object and something in it that can change, so static fields and an array's length get none.</remarks>
    public Access? AccessAt(Instruction instruction) => (instruction.OpCode.Code, instruction.Operand) switch
    {
        (Code.Ldfld, FieldReference field) when IsTracked(field) => new([], [new(UseKind.ReadsField)]) { Field = field.Name },
        // This is how C# assigns null or default to a struct.
        (Code.Ldflda, FieldReference field) when IsTracked(field) && instruction.Next.OpCode.Code == Code.Initobj =>
            new([], [new(Assigns, instruction)]) { Field = field.Name },
        (Code.Ldflda, FieldReference field) when IsTracked(field) =>
            new([], [new(UseKind.ReadsField), .. WritesThrough(instruction, UseKind.MayWriteField)]) { Field = field.Name },
        (Code.Stfld, FieldReference field) when IsTracked(field) =>
            new([WithTypeArguments(field.FieldType, field)], [new(Assigns, instruction)]) { Field = field.Name },
        (Code.Call or Code.Callvirt or Code.Newobj, MethodReference called) => CallAccess(instruction, called),
        // A delegate of a collection's method can be called from anywhere. For a virtual method, "dup" must stay directly before ldvirtftn.
        (Code.Ldftn, MethodReference called) => DelegateAccess(called),
        (Code.Dup, _) when instruction.Next is { OpCode.Code: Code.Ldvirtftn, Operand: MethodReference called } => DelegateAccess(called),
        _ => ArrayAccess(instruction),
    };

    private static Access? DelegateAccess(MethodReference called) =>
        LibraryCalls.IsOfLibrary(called) && LibraryCalls.CollectionsOf(called).Contains(Receiver) && LibraryCalls.Writes(called, Receiver)
            ? new Access([], [new(UseKind.WritesItems, Writer: null)])
            : null;

    private IEnumerable<AccessMark> WritesThrough(Instruction address, UseKind kind) =>
        AddressFlow.WritersOf(address, body)?.Select(writer => new AccessMark(kind, writer)) ?? [new(kind, Writer: null)];

    private Access? CallAccess(Instruction call, MethodReference called)
    {
        var access = PropertyAccess(call, called) ?? CollectionAccess(call, called);
        if (call.Previous?.OpCode.Code != Code.Constrained || access is null)
            return access;
        // A constrained call has an address on the stack instead of an object. A mark can't get the object if it may be a ref struct.
        const GenericParameterAttributes AllowsRefStruct = (GenericParameterAttributes)0x20;
        return call.Previous.Operand is GenericParameter parameter && !parameter.Attributes.HasFlag(AllowsRefStruct)
            ? access with { Constraint = parameter }
            : null;
    }

    // An auto-property is marked at its call sites, as an access to its backing field. Marks inside the accessors would have no useful
    // line, and would also fire when the serializer calls them.
    private Access? PropertyAccess(Instruction call, MethodReference called)
    {
        if (OwnClassOf(called) is not { } owner || called.Resolve() is not { HasThis: true } accessor)
            return null;
        string backingField = $"<{accessor.Name.Split('_', 2)[^1]}>k__BackingField";
        bool isAutomatic = HasNoSourceCode(accessor) && owner.Fields.Any(field => field.Name == backingField && IsTracked(field));
        // An interface's setter may be implemented by an auto-property. If it isn't, the object has no such field, and the mark is ignored.
        if (!isAutomatic && accessor is not { IsSetter: true, IsAbstract: true })
            return null;
        return new Access(ArgumentsOf(called), [accessor.IsGetter ? new(UseKind.ReadsField) : new(Assigns, call)]) { Field = backingField };
    }

    private Access? CollectionAccess(Instruction call, MethodReference called)
    {
        // The runtime gives a multidimensional array the methods Get, Set and Address.
        if (!called.DeclaringType.IsArray && !LibraryCalls.IsOfLibrary(called))
            return null;
        List<AccessMark> marks = [.. ReadsOf(call, called)];
        foreach (int operand in LibraryCalls.CollectionsOf(called))
            marks.AddRange(WritesOf(call, called, operand).Select(mark => mark with { Owner = operand }));
        return marks.Count == 0 ? null : new Access(ArgumentsOf(called), [.. marks]);
    }

    private IEnumerable<AccessMark> WritesOf(Instruction call, MethodReference called, int operand)
    {
        if (LibraryCalls.GivesView(called))
            return [new(UseKind.WritesItems, Writer: null)];
        if (LibraryCalls.GivesAddress(called))
            return WritesThrough(call, UseKind.WritesItems);
        return LibraryCalls.Writes(called, operand) ? [new(UseKind.WritesItems, call)] : [];
    }

    private static IEnumerable<AccessMark> ReadsOf(Instruction call, MethodReference called)
    {
        var type = called.DeclaringType;
        if (type.IsArray || type.Namespace != "System.Collections.Generic")
            return [];
        // GetValueOrDefault is an extension method, so its first parameter is the collection itself.
        if (!called.HasThis && called.Name == nameof(CollectionExtensions.GetValueOrDefault))
            return [new(UseKind.ReadsItem) { Owner = 0 }];
        // C# calls a class's methods with callvirt, and a struct's with call. So this skips structs, such as enumerators.
        if (call.OpCode != OpCodes.Callvirt)
            return [];
        if (called.Name == "get_Count")
            return [new(UseKind.ReadsCount)];
        bool hasKeys = type.Name.Contains("Dictionary", StringComparison.Ordinal) || type.Name.Contains("Set", StringComparison.Ordinal);
        bool isLookup = LookupMethods.Contains(called.Name) || (hasKeys && DictionaryOrSetLookups.Contains(called.Name));
        return isLookup ? [new(UseKind.ReadsItem)] : [];
    }

    private Access? ArrayAccess(Instruction instruction)
    {
        var types = body.Method.Module.TypeSystem;
        // In IL, an index is an int32 or a native int. A local of the type IntPtr can hold either.
        var index = types.IntPtr;
        return instruction.OpCode.Code switch
        {
            Code.Ldelem_U1 or Code.Ldelem_I4 or Code.Ldelem_I8 or Code.Ldelem_Ref or Code.Ldelem_Any =>
                new Access([index], [new(UseKind.ReadsItem)]),
            Code.Ldelema => new Access([index], [new(UseKind.ReadsItem), .. WritesThrough(instruction, UseKind.WritesItems)]),
            Code.Stelem_I1 or Code.Stelem_I2 or Code.Stelem_I4 => Store(types.Int32),
            Code.Stelem_I8 => Store(types.Int64),
            Code.Stelem_I => Store(types.IntPtr),
            Code.Stelem_R4 => Store(types.Single),
            Code.Stelem_R8 => Store(types.Double),
            Code.Stelem_Ref => Store(types.Object),
            Code.Stelem_Any => Store((TypeReference)instruction.Operand),
            _ => null,
        };

        Access Store(TypeReference item) => new([index, item], [new(UseKind.WritesItems, instruction)]);
    }

    // Fields of the submission's own classes are tracked, except:
    // - A field of type INode, which holds the simulator's node, and none of the student's data.
    // - The fields of an async method's or iterator's state machine, which are really local variables.
    // - The read-only fields of a record. Like the fields of a struct, they are treated as one value, and not tracked one by one.
    private static bool IsTracked(FieldReference field)
    {
        if (OwnClassOf(field) is not { } owner || field.FieldType.FullName == typeof(INode).FullName)
            return false;
        // The compiler generates <Clone>$ for each record class, to implement "with".
        bool isRecord = owner.Methods.Any(method => method.Name == "<Clone>$");
        bool isStateMachine = owner.Name.StartsWith('<') && owner.Methods.Any(method => method.Name == "MoveNext");
        return !isStateMachine && !(isRecord && field.Resolve() is { IsInitOnly: true });
    }

    // Returns the class that declares a member; null for a struct, an array, or another module's type. In Cecil, only a type of this module
    // is a TypeDefinition. GetElementType strips the type arguments.
    private static TypeDefinition? OwnClassOf(MemberReference member) =>
        !member.DeclaringType.IsArray && member.DeclaringType.GetElementType() is TypeDefinition { IsValueType: false } own ? own : null;

    private static TypeReference[] ArgumentsOf(MethodReference called) =>
        [.. called.Parameters.Select(parameter => WithTypeArguments(parameter.ParameterType, called))];

    /// <summary>Replaces the type parameters in a member's signature with the type arguments at this use of the member.</summary>
    /// <remarks>Cecil gives the parameter of <c>List&lt;int&gt;.Add</c> the type <c>T</c>, but a local that holds it must be an
    /// <c>int</c>.</remarks>
    private static TypeReference WithTypeArguments(TypeReference type, MemberReference member) => type switch
    {
        GenericParameter { Type: GenericParameterType.Type } parameter when member.DeclaringType is GenericInstanceType owner =>
            owner.GenericArguments[parameter.Position],
        GenericParameter { Type: GenericParameterType.Method } parameter when member is GenericInstanceMethod method =>
            method.GenericArguments[parameter.Position],
        GenericInstanceType generic =>
            generic.ElementType.MakeGenericInstanceType(
                [.. generic.GenericArguments.Select(argument => WithTypeArguments(argument, member))]),
        ByReferenceType reference => WithTypeArguments(reference.ElementType, member).MakeByReferenceType(),
        ArrayType { ContainsGenericParameter: true } array => WithTypeArguments(array.ElementType, member).MakeArrayType(array.Rank),
        IModifierType modified => WithTypeArguments(modified.ElementType, member),
        _ => type,
    };
}

/// <summary>Describes how an instruction accesses an object's field, or collections.</summary>
/// <param name="Operands">The types of the values that the instruction takes from the stack, from bottom to top, without the object whose
/// member it uses.</param>
/// <param name="Marks">For example, a dictionary's <c>TryAdd</c> has two, because it both looks up a key and writes.</param>
internal sealed record Access(TypeReference[] Operands, AccessMark[] Marks)
{
    /// <summary>The field's name in metadata, such as <c>&lt;Term&gt;k__BackingField</c>; empty for a collection.</summary>
    public string Field { get; init; } = "";

    /// <summary>The object's type, if the stack has the object's address instead of the object; otherwise null.</summary>
    public TypeReference? Constraint { get; init; }
}

/// <summary>One call of <see cref="FieldMarks"/> that precedes an access.</summary>
/// <param name="Writer">The instruction whose line is reported for a write; null for a read, and if the line is unknown.</param>
internal sealed record AccessMark(UseKind Kind, Instruction? Writer = null)
{
    /// <summary>The index of the operand that is read or written. By default, it is the object whose member the instruction uses. For a
    /// lookup, the key or index is the next operand.</summary>
    public int Owner { get; init; } = LibraryCalls.Receiver;
}
