using Labs.Framework;
using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Instruments a submission's accesses to fields and collections, so that a failure report can say which values the code read, and
/// which line changed them.</summary>
/// <remarks>
/// <para>Comparing an object's fields before and after shows what changed, but not which line did it, or what the code read. So each access
/// is preceded by a <i>mark</i>, a call to <see cref="FieldMarks"/>. For each method, <see cref="AccessAt"/> first finds the accesses, and
/// <see cref="BuildMarkCode"/> then makes the IL to insert. For <c>_term = 5</c>:</para>
/// <code>
/// ldarg.0; ldc.i4.5                                    original: the object and the value
/// stloc temp                                           inserted: uncover the object,
/// dup; ldstr "_term"; ldstr file; ldc.i4 line; call    call FieldMarks.Writes with a copy of it,
/// ldloc temp                                           and restore the stack
/// stfld _term                                          original
/// </code>
/// <para>A missing mark is harmless: the access works, but isn't reported. A mark that upsets the stack, or a local of the wrong type,
/// breaks the student's code. That includes grading, where the marks run but record nothing. Keeping a second, unmarked assembly for
/// grading wouldn't work: the student's own tests can reference the types of only one of the two.</para>
/// <para><see cref="Weaver"/> runs this pass after the one that makes the code count its calls and loop iterations. This pass must not
/// change that count, so it adds no branches. After a change, run <c>WeavingTests</c> for valid IL, and <c>FieldUseTests</c> for what is
/// recorded.</para>
/// </remarks>
internal sealed class FieldWeaver(ModuleDefinition module)
{
    // Longer methods are skipped. Each insertion takes time proportional to the method's length, and in practice only a table of values is
    // this long.
    private const int InstructionsMax = 10_000;

    // Collection methods whose first argument is a key or an index.
    private static readonly string[] LookupMethods = ["get_Item", "TryGetValue", "GetValueOrDefault", "ContainsKey"];

    // These methods take a key only in a dictionary or a set. In a list, their argument is a value to search for.
    private static readonly string[] DictionaryOrSetLookups = ["Contains", "TryAdd", "Remove"];

    // A method whose name starts with one of these changes its collection. For example, "Remove" also covers RemoveAt and RemoveRange.
    private static readonly string[] MutatingPrefixes =
        ["set_Item", "Add", "TryAdd", "Insert", "Remove", "Clear", "Enqueue", "Dequeue", "TryDequeue", "Push", "Pop", "TryPop", "Sort"];

    private readonly MethodReference _reads = module.ImportMethod(typeof(FieldMarks), nameof(FieldMarks.Reads));
    private readonly MethodReference _readsItem = module.ImportMethod(typeof(FieldMarks), nameof(FieldMarks.ReadsItem));
    private readonly MethodReference _readsCount = module.ImportMethod(typeof(FieldMarks), nameof(FieldMarks.ReadsCount));
    private readonly MethodReference _writes = module.ImportMethod(typeof(FieldMarks), nameof(FieldMarks.Writes));
    private readonly MethodReference _writesItems = module.ImportMethod(typeof(FieldMarks), nameof(FieldMarks.WritesItems));

    /// <summary>Adds the marks. Code without line information gets none.</summary>
    public void Weave()
    {
        // Constructors are skipped, because they only fill a new object, which has no recorded state yet.
        foreach (var method in module.MethodsWithBody().Where(method => !method.IsConstructor && !HasNoSourceCode(method)))
        {
            if (method.Body.Instructions.Count <= InstructionsMax)
                Weave(method);
        }
    }

    private void Weave(MethodDefinition method)
    {
        var body = method.Body;
        List<(Instruction Instruction, Access Access, SequencePoint Line)> accesses = [];
        foreach (var (instruction, line) in RenumberAndPairWithLines(method))
        {
            if (AccessAt(instruction) is { } access)
                accesses.Add((instruction, access, line));
        }

        if (accesses.Count == 0)
            return;
        // A short branch might not reach across the inserted code, so all branches are long while it is added.
        body.SimplifyMacros();
        // InsertBefore moves the original instruction to a new object further down. A search that ran at the same time would find it again,
        // which is why all accesses were collected first.
        foreach (var (instruction, access, line) in accesses)
            body.InsertBefore(instruction, BuildMarkCode(body, access, line));
        body.OptimizeMacros();
    }

    // Pairs each instruction with the last visible sequence point (source position) at or before it.
    private static IEnumerable<(Instruction Instruction, SequencePoint Line)> RenumberAndPairWithLines(MethodDefinition method)
    {
        // GetSequencePointMapping matches by offset, but an inserted instruction starts with offset 0. Any distinct, ascending numbers will
        // do. The sequence points stay in step, because each one refers to its Instruction object and reports that object's offset.
        foreach (var (index, instruction) in method.Body.Instructions.Index())
            instruction.Offset = index;
        var points = method.DebugInformation.GetSequencePointMapping();
        SequencePoint? line = null;
        foreach (var instruction in method.Body.Instructions)
        {
            if (points.TryGetValue(instruction, out var point) && !point.IsHidden)
                line = point;
            if (line is not null)
                yield return (instruction, line);
        }
    }

    // Returns the access that an instruction makes; null if it needs no mark. A mark names an object and something in it that can change,
    // so static fields and an array's length get none.
    private Access? AccessAt(Instruction instruction)
    {
        // A constrained call has an address on the stack instead of an object.
        if (instruction.Previous?.OpCode.Code == Code.Constrained)
            return null;
        return (instruction.OpCode.Code, instruction.Operand) switch
        {
            // Taking a field's address counts only as a read. So a write through that address, as with an out argument, has no line.
            (Code.Ldfld or Code.Ldflda, FieldReference field) when IsTracked(field) =>
                new Access([], UseKind.ReadsField) { Field = field.Name },
            (Code.Stfld, FieldReference field) when IsTracked(field) =>
                new Access([WithTypeArguments(field.FieldType, field)], UseKind.WritesField) { Field = field.Name },
            (Code.Call or Code.Callvirt, MethodReference called) => PropertyAccess(called) ?? CollectionAccess(called, instruction.OpCode),
            _ => ArrayAccess(instruction),
        };
    }

    // An auto-property is marked at its call sites, as an access to its backing field. Marks inside the accessors would have no useful
    // line, and would also fire when the serializer calls them.
    private static Access? PropertyAccess(MethodReference called)
    {
        if (OwnClassOf(called) is not { } owner || called.Resolve() is not { HasThis: true } accessor || !HasNoSourceCode(accessor))
            return null;
        string backingField = $"<{accessor.Name.Split('_', 2)[^1]}>k__BackingField";
        if (owner.Fields.FirstOrDefault(field => field.Name == backingField) is not { } field || !IsTracked(field))
            return null;
        return new Access(ArgumentsOf(called), accessor.IsGetter ? UseKind.ReadsField : UseKind.WritesField) { Field = backingField };
    }

    private static Access? CollectionAccess(MethodReference called, OpCode opCode)
    {
        // Only the types of System.Collections.Generic are tracked. A submission references them through these two assemblies.
        var type = called.DeclaringType.GetElementType();
        bool isOfBaseLibrary = type.Scope is AssemblyNameReference { Name: "System.Collections" or "System.Runtime" };
        if (!isOfBaseLibrary || type.Namespace != "System.Collections.Generic")
            return null;
        // GetValueOrDefault is an extension method, so its first parameter is the collection itself.
        if (!called.HasThis && called.Name == nameof(CollectionExtensions.GetValueOrDefault))
            return new Access(ArgumentsOf(called)[1..], UseKind.ReadsItem);
        // C# calls a class's methods with callvirt, and a struct's with call. So this skips structs, such as enumerators.
        if (opCode != OpCodes.Callvirt)
            return null;

        bool hasKeys = type.Name.Contains("Dictionary", StringComparison.Ordinal) || type.Name.Contains("Set", StringComparison.Ordinal);
        List<UseKind> uses = [];
        if (called.Name == "get_Count")
            uses.Add(UseKind.ReadsCount);
        if (LookupMethods.Contains(called.Name) || (hasKeys && DictionaryOrSetLookups.Contains(called.Name)))
            uses.Add(UseKind.ReadsItem);
        if (MutatingPrefixes.Any(prefix => called.Name.StartsWith(prefix, StringComparison.Ordinal)))
            uses.Add(UseKind.WritesItems);
        return uses.Count == 0 ? null : new Access(ArgumentsOf(called), [.. uses]);
    }

    // Only the opcodes for common element types are covered. To track short, char or double, add their opcodes here.
    private Access? ArrayAccess(Instruction instruction)
    {
        var types = module.TypeSystem;
        // In IL, an index is an int32 or a native int. A local of the type IntPtr can hold either.
        var index = types.IntPtr;
        return instruction.OpCode.Code switch
        {
            Code.Ldelem_U1 or Code.Ldelem_I4 or Code.Ldelem_I8 or Code.Ldelem_Ref or Code.Ldelem_Any =>
                new Access([index], UseKind.ReadsItem),
            // The address of an element may be used to read it or to write it, as in counts[i]++.
            Code.Ldelema => new Access([index], UseKind.ReadsItem, UseKind.WritesItems),
            Code.Stelem_I1 or Code.Stelem_I4 => new Access([index, types.Int32], UseKind.WritesItems),
            Code.Stelem_I8 => new Access([index, types.Int64], UseKind.WritesItems),
            Code.Stelem_Ref => new Access([index, types.Object], UseKind.WritesItems),
            Code.Stelem_Any => new Access([index, (TypeReference)instruction.Operand], UseKind.WritesItems),
            _ => null,
        };
    }

    // A mark needs the accessed object, but the instruction's other operands are above it on the stack. So spill the operands into locals,
    // duplicate the object for each mark, and reload the operands.
    private Instruction[] BuildMarkCode(MethodBody body, Access access, SequencePoint line)
    {
        var operands = Array.ConvertAll(access.Operands, body.AddVariable);
        return
        [
            .. operands.Reverse().Select(operand => Instruction.Create(OpCodes.Stloc, operand)),
            .. access.Uses.SelectMany(use => BuildMarkCall(use, access, operands, line).Prepend(Instruction.Create(OpCodes.Dup))),
            .. operands.Select(operand => Instruction.Create(OpCodes.Ldloc, operand)),
        ];
    }

    // Returns IL that pushes a mark's remaining arguments and calls it. The first argument, the object, is already on the stack.
    private Instruction[] BuildMarkCall(UseKind use, Access access, VariableDefinition[] operands, SequencePoint line)
    {
        // NameInSource turns "<Term>k__BackingField" into "Term".
        var name = Instruction.Create(OpCodes.Ldstr, InstanceField.NameInSource(access.Field));
        Instruction[] place = [Instruction.Create(OpCodes.Ldstr, line.Document.Url), Instruction.Create(OpCodes.Ldc_I4, line.StartLine)];
        return use switch
        {
            UseKind.ReadsField => [name, Call(_reads)],
            UseKind.WritesField => [name, .. place, Call(_writes)],
            UseKind.ReadsCount => [Call(_readsCount)],
            UseKind.WritesItems => [.. place, Call(_writesItems)],
            // UseKind.ReadsItem: FieldMarks.ReadsItem<TKey>(collection, key)
            _ =>
            [
                Instruction.Create(OpCodes.Ldloc, operands[0]),
                Call(new GenericInstanceMethod(_readsItem) { GenericArguments = { operands[0].VariableType } }),
            ],
        };
    }

    private static Instruction Call(MethodReference mark) => Instruction.Create(OpCodes.Call, mark);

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

    // True for methods such as the accessors of an auto-property. Lambdas and local functions may be marked [CompilerGenerated] too, but
    // the student wrote them. Their names start with "<".
    private static bool HasNoSourceCode(MethodDefinition method) => !method.Name.StartsWith('<')
        && method.CustomAttributes.Any(attribute => attribute.AttributeType.Name == "CompilerGeneratedAttribute");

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

    /// <summary>Describes how an instruction accesses an object's field, or a collection.</summary>
    /// <param name="Operands">The types of the values above that object on the stack, from bottom to top. For a lookup, the first is the
    /// key or index.</param>
    /// <param name="Uses">One item for each mark. For example, a dictionary's <c>TryAdd</c> both looks up a key and writes.</param>
    private sealed record Access(TypeReference[] Operands, params UseKind[] Uses)
    {
        /// <summary>The field's name in metadata, such as <c>&lt;Term&gt;k__BackingField</c>; empty for a collection.</summary>
        public string Field { get; init; } = "";
    }
}
