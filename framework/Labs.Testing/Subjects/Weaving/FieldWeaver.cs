using Labs.Framework;
using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Adds calls of <see cref="FieldMarks"/> to a submission, so that a replay knows which fields each step has used.</summary>
/// <remarks>
/// <para>It runs after the weavers that count steps, and adds no branch. So a trial takes the same steps with and without it.</para>
/// <para>A grade needs no fields, but runs the same woven code. A second copy of the assembly without these calls would have other types
/// than those to which the student's <c>my-tests</c> refer.</para>
/// </remarks>
internal sealed class FieldWeaver(ModuleDefinition module)
{
    // Each insertion takes time in proportion to the method's length, and only a table of values is this long.
    private const int InstructionsMax = 10_000;

    private static readonly string[] Lookups = ["get_Item", "TryGetValue", "GetValueOrDefault", "ContainsKey"];
    private static readonly string[] LookupsUnlessInList = ["Contains", "TryAdd", "Remove"];

    // The beginnings of the names of the methods that change a collection.
    private static readonly string[] Changes =
        ["set_Item", "Add", "TryAdd", "Insert", "Remove", "Clear", "Enqueue", "Dequeue", "TryDequeue", "Push", "Pop", "TryPop", "Sort"];

    private readonly MethodReference _reads = module.ImportMethod(typeof(FieldMarks), nameof(FieldMarks.Reads));
    private readonly MethodReference _readsItem = module.ImportMethod(typeof(FieldMarks), nameof(FieldMarks.ReadsItem));
    private readonly MethodReference _readsCount = module.ImportMethod(typeof(FieldMarks), nameof(FieldMarks.ReadsCount));
    private readonly MethodReference _writes = module.ImportMethod(typeof(FieldMarks), nameof(FieldMarks.Writes));
    private readonly MethodReference _writesItems = module.ImportMethod(typeof(FieldMarks), nameof(FieldMarks.WritesItems));

    /// <summary>Adds the marks to all methods that have lines.</summary>
    public void Weave()
    {
        // A constructor fills an object that no step has seen yet.
        foreach (var method in module.MethodsWithBody().Where(method => !method.IsConstructor && !IsGenerated(method)))
        {
            if (method.Body.Instructions.Count <= InstructionsMax)
                Weave(method);
        }
    }

    private void Weave(MethodDefinition method)
    {
        var body = method.Body;
        List<(Instruction Instruction, Site Site, SequencePoint Line)> sites = [];
        foreach (var (instruction, line) in WithLines(method))
        {
            if (SiteAt(instruction) is { } site)
                sites.Add((instruction, site, line));
        }

        if (sites.Count == 0)
            return;
        body.SimplifyMacros();
        foreach (var (instruction, site, line) in sites)
            body.InsertBefore(instruction, Marks(body, site, line));
        body.OptimizeMacros();
    }

    private static IEnumerable<(Instruction Instruction, SequencePoint Line)> WithLines(MethodDefinition method)
    {
        // Earlier weavers have added instructions without offsets. Only their order matters here, and the lines follow their instructions.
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

    private Site? SiteAt(Instruction instruction)
    {
        // A constrained call has an address on the stack instead of an object.
        if (instruction.Previous?.OpCode.Code == Code.Constrained)
            return null;
        return (instruction.OpCode.Code, instruction.Operand) switch
        {
            (Code.Ldfld or Code.Ldflda, FieldReference field) when IsState(field) =>
                new Site([], UseKind.ReadsField) { Field = field.Name },
            (Code.Stfld, FieldReference field) when IsState(field) =>
                new Site([Filled(field.FieldType, field)], UseKind.WritesField) { Field = field.Name },
            (Code.Call or Code.Callvirt, MethodReference called) => OfProperty(called) ?? OfCollection(called, instruction.OpCode),
            _ => OfArray(instruction),
        };
    }

    // An automatic property is marked where it is used. Its accessors have no useful line, and the serializer calls them, too.
    private static Site? OfProperty(MethodReference called)
    {
        if (OwnClassOf(called) is not { } owner || called.Resolve() is not { HasThis: true } accessor || !IsGenerated(accessor))
            return null;
        string backing = $"<{accessor.Name.Split('_', 2)[^1]}>k__BackingField";
        if (owner.Fields.FirstOrDefault(field => field.Name == backing) is not { } field || !IsState(field))
            return null;
        return new Site(ArgumentsOf(called), accessor.IsGetter ? UseKind.ReadsField : UseKind.WritesField) { Field = backing };
    }

    private static Site? OfCollection(MethodReference called, OpCode opCode)
    {
        var type = called.DeclaringType.GetElementType();
        bool isOfBaseLibrary = type.Scope is AssemblyNameReference { Name: "System.Collections" or "System.Runtime" };
        if (!isOfBaseLibrary || type.Namespace != "System.Collections.Generic")
            return null;
        if (!called.HasThis && called.Name == nameof(CollectionExtensions.GetValueOrDefault))
            return new Site(ArgumentsOf(called)[1..], UseKind.ReadsItem);
        // The methods of a struct, such as an enumerator, are not called virtually.
        if (opCode != OpCodes.Callvirt)
            return null;

        bool hasKeys = type.Name.Contains("Dictionary", StringComparison.Ordinal) || type.Name.Contains("Set", StringComparison.Ordinal);
        List<UseKind> uses = [];
        if (called.Name == "get_Count")
            uses.Add(UseKind.ReadsCount);
        if (Lookups.Contains(called.Name) || (hasKeys && LookupsUnlessInList.Contains(called.Name)))
            uses.Add(UseKind.ReadsItem);
        if (Changes.Any(change => called.Name.StartsWith(change, StringComparison.Ordinal)))
            uses.Add(UseKind.WritesItems);
        return uses.Count == 0 ? null : new Site(ArgumentsOf(called), [.. uses]);
    }

    private Site? OfArray(Instruction instruction)
    {
        var types = module.TypeSystem;
        var index = types.IntPtr;
        return instruction.OpCode.Code switch
        {
            Code.Ldelem_U1 or Code.Ldelem_I4 or Code.Ldelem_I8 or Code.Ldelem_Ref or Code.Ldelem_Any =>
                new Site([index], UseKind.ReadsItem),
            Code.Ldelema => new Site([index], UseKind.ReadsItem, UseKind.WritesItems),
            Code.Stelem_I1 or Code.Stelem_I4 => new Site([index, types.Int32], UseKind.WritesItems),
            Code.Stelem_I8 => new Site([index, types.Int64], UseKind.WritesItems),
            Code.Stelem_Ref => new Site([index, types.Object], UseKind.WritesItems),
            Code.Stelem_Any => new Site([index, (TypeReference)instruction.Operand], UseKind.WritesItems),
            _ => null,
        };
    }

    // The operands lie above the object on the stack, so they wait in variables while the marks get the object.
    private Instruction[] Marks(MethodBody body, Site site, SequencePoint line)
    {
        var operands = Array.ConvertAll(site.Operands, body.AddVariable);
        return
        [
            .. operands.Reverse().Select(operand => Instruction.Create(OpCodes.Stloc, operand)),
            .. site.Uses.SelectMany(use => Mark(use, site, operands, line).Prepend(Instruction.Create(OpCodes.Dup))),
            .. operands.Select(operand => Instruction.Create(OpCodes.Ldloc, operand)),
        ];
    }

    private Instruction[] Mark(UseKind use, Site site, VariableDefinition[] operands, SequencePoint line)
    {
        var name = Instruction.Create(OpCodes.Ldstr, InstanceField.NameInSource(site.Field));
        Instruction[] place = [Instruction.Create(OpCodes.Ldstr, line.Document.Url), Instruction.Create(OpCodes.Ldc_I4, line.StartLine)];
        return use switch
        {
            UseKind.ReadsField => [name, Call(_reads)],
            UseKind.WritesField => [name, .. place, Call(_writes)],
            UseKind.ReadsCount => [Call(_readsCount)],
            UseKind.WritesItems => [.. place, Call(_writesItems)],
            _ =>
            [
                Instruction.Create(OpCodes.Ldloc, operands[0]),
                Call(new GenericInstanceMethod(_readsItem) { GenericArguments = { operands[0].VariableType } }),
            ],
        };
    }

    private static Instruction Call(MethodReference mark) => Instruction.Create(OpCodes.Call, mark);

    // A struct, and the fixed part of a record, count as one value of the field or the item that holds them.
    private static bool IsState(FieldReference field)
    {
        if (OwnClassOf(field) is not { } owner || field.FieldType.FullName == typeof(INode).FullName)
            return false;
        bool isRecord = owner.Methods.Any(method => method.Name == "<Clone>$");
        bool isStateMachine = owner.Name.StartsWith('<') && owner.Methods.Any(method => method.Name == "MoveNext");
        return !isStateMachine && !(isRecord && field.Resolve() is { IsInitOnly: true });
    }

    private static TypeDefinition? OwnClassOf(MemberReference member) =>
        !member.DeclaringType.IsArray && member.DeclaringType.GetElementType() is TypeDefinition { IsValueType: false } own ? own : null;

    // Lambdas and local functions have the attribute, too, but the student has written them.
    private static bool IsGenerated(MethodDefinition method) => !method.Name.StartsWith('<')
        && method.CustomAttributes.Any(attribute => attribute.AttributeType.Name == "CompilerGeneratedAttribute");

    private static TypeReference[] ArgumentsOf(MethodReference called) =>
        [.. called.Parameters.Select(parameter => Filled(parameter.ParameterType, called))];

    /// <summary>Replaces the type parameters in a member's signature with the arguments that this use of the member has.</summary>
    private static TypeReference Filled(TypeReference type, MemberReference member) => type switch
    {
        GenericParameter { Type: GenericParameterType.Type } parameter when member.DeclaringType is GenericInstanceType owner =>
            owner.GenericArguments[parameter.Position],
        GenericParameter { Type: GenericParameterType.Method } parameter when member is GenericInstanceMethod method =>
            method.GenericArguments[parameter.Position],
        GenericInstanceType generic =>
            generic.ElementType.MakeGenericInstanceType([.. generic.GenericArguments.Select(argument => Filled(argument, member))]),
        ByReferenceType reference => Filled(reference.ElementType, member).MakeByReferenceType(),
        ArrayType { ContainsGenericParameter: true } array => Filled(array.ElementType, member).MakeArrayType(array.Rank),
        IModifierType modified => Filled(modified.ElementType, member),
        _ => type,
    };

    /// <summary>An instruction that uses an object or a collection.</summary>
    /// <param name="Operands">The types of the values that lie above that object on the stack. The first one is the key of an item.</param>
    private sealed record Site(TypeReference[] Operands, params UseKind[] Uses)
    {
        /// <summary>The name that the compiler has given to the field; empty for a collection.</summary>
        public string Field { get; init; } = "";
    }
}
