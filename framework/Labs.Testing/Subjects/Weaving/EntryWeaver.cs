using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Marks the methods of a submission that implement a lab's contract, so that each call by the suite becomes an event.</summary>
/// <remarks>
/// <para>Such a method is an <i>entry</i>, and a <i>mark</i> is a call of <see cref="SourceMarks"/>. In the assembly <c>Kv</c>, the entry
/// <c>Task Put(string key)</c> begins like this:</para>
/// <code>
/// if (SourceMarks.BeginsStep(this, "Put"))             // MarkFieldStep
///     SourceMarks.StepArgument(key);
/// bool isEvent = SourceMarks.BeginsEntry("Kv:Put");    // MarkEntry
/// if (isEvent)
/// {
///     SourceMarks.Argument("key", key);
///     SourceMarks.EndsEntry();
/// }
/// </code>
/// <para>Where the submission itself calls <c>Put</c>, <c>SourceMarks.CallsContract("Put")</c> comes first, and makes <c>isEvent</c>
/// false.</para>
/// </remarks>
internal sealed class EntryWeaver(ModuleDefinition module)
{
    // The types of the namespace System that can't be boxed, or whose content may be the student's own code.
    private static readonly string[] OpaqueTypes = ["Object", "Func", "Action", "Predicate", "Lazy", "Span", "ReadOnlySpan"];

    private readonly HashSet<string> _contractSignatures =
        [.. module.GetTypes().SelectMany(ContractsOf).SelectMany(contract => contract.Methods).Select(SignatureOf)];

    public static bool IsOfContract(TypeReference type) => type.Scope.Name.EndsWith(".Api", StringComparison.Ordinal);

    public void Weave()
    {
        var methods = module.MethodsWithBody().ToList();
        // The entries come first, because the marks of their returns need the offsets of the compiler's instructions.
        foreach (var method in methods.Where(IsEntry))
            MarkEntry(method);
        // Each mark is inserted at the start, so this one runs first. Then the changes before a call don't count as those of its event.
        foreach (var method in methods.Where(method => IsEntry(method) && !method.DeclaringType.IsValueType))
            MarkFieldStep(method);
        foreach (var method in methods)
            MarkCallsBySubmission(method.Body);
    }

    private static IEnumerable<TypeDefinition> ContractsOf(TypeDefinition type) =>
        type.Interfaces.Select(implemented => implemented.InterfaceType).Append(type.BaseType).OfType<TypeReference>()
            .Where(IsOfContract).Select(contract => contract.Resolve()).Where(contract => contract is not null && !IsRecord(contract));

    // The name of an explicit implementation begins with that of its interface.
    private static string NameOf(MethodReference method) => method.Name.Split('.')[^1];

    private static string SignatureOf(MethodReference method) => $"{NameOf(method)}/{method.Parameters.Count}";

    // The compiler generates the method PrintMembers for each record.
    private static bool IsRecord(TypeDefinition type) => type.Methods.Any(method => method.Name == "PrintMembers");

    // Only plain data is shown, because reading anything else might change the run.
    private static bool IsPlainData(TypeReference type)
    {
        if (type.IsByReference || type.IsRequiredModifier || type.ContainsGenericParameter)
            return false;
        if (type is GenericInstanceType generic && !generic.GenericArguments.All(IsPlainData))
            return false;
        if (IsOfContract(type))
            return type.Resolve() is { } definition && (definition.IsEnum || IsRecord(definition));
        string name = type.GetElementType().Name.Split('`')[0];
        if (type.Namespace.StartsWith("System.Collections.", StringComparison.Ordinal))
            return !name.Contains("Enumera", StringComparison.Ordinal);
        return type.Namespace == "System" && !OpaqueTypes.Contains(name);
    }

    // Only the name and the number of parameters are compared, as in "Put/1".
    private bool IsEntry(MethodDefinition? method) =>
        method is { IsVirtual: true, IsGetter: false } && _contractSignatures.Contains(SignatureOf(method));

    // Whether an instruction calls an entry of this assembly, or calls a method through a type of a contract.
    private bool CallsContract(Instruction call)
    {
        if (call is not { OpCode.Code: Code.Call or Code.Callvirt, Operand: MethodReference { HasThis: true } callee })
            return false;
        if (callee.DeclaringType.Scope == module && !callee.DeclaringType.IsArray)
            return IsEntry(callee.Resolve());
        return call.OpCode.Code == Code.Callvirt && IsOfContract(callee.DeclaringType)
            && !callee.Name.StartsWith("get_", StringComparison.Ordinal);
    }

    private void MarkCallsBySubmission(MethodBody body)
    {
        foreach (var call in body.Instructions.Where(CallsContract).ToList())
        {
            body.SimplifyMacros();
            var callee = (MethodReference)call.Operand;
            // Between two labs, only the calls that deliver or execute something are worth an event. "Kv:Put" leaves the call out
            // only if the entry is in the assembly Kv, whereas "Put" leaves it out in any assembly.
            bool isEventInOtherLab = callee.ReturnType.MetadataType == MetadataType.Void || ReturnWeaver.IsBytes(callee.ReturnType);
            var name = isEventInOtherLab ? LoadNameWithAssembly(callee) : Instruction.Create(OpCodes.Ldstr, NameOf(callee));
            body.InsertBefore(call, [name, Call(nameof(SourceMarks.CallsContract))]);
        }
    }

    // A step is a stretch of code for which a traced run records the changes of the student's fields.
    private void MarkFieldStep(MethodDefinition method)
    {
        var originalStart = method.Body.Instructions[0];
        List<Instruction> marks =
        [
            Instruction.Create(OpCodes.Ldarg_0),
            Instruction.Create(OpCodes.Ldstr, NameOf(method)),
            Call(nameof(SourceMarks.BeginsStep)),
            Instruction.Create(OpCodes.Brfalse, originalStart),
        ];
        foreach (var parameter in method.Parameters.Where(parameter => IsPlainData(parameter.ParameterType)))
        {
            marks.Add(Instruction.Create(OpCodes.Ldarg, parameter));
            marks.Add(Instruction.Create(OpCodes.Box, parameter.ParameterType));
            marks.Add(Call(nameof(SourceMarks.StepArgument)));
        }

        InsertAtStart(method, marks);
    }

    private void MarkEntry(MethodDefinition method)
    {
        var isEvent = method.Body.AddVariable(module.TypeSystem.Boolean);
        var result = method.ReturnType;
        if (ReturnWeaver.IsTask(result) || (result.MetadataType != MetadataType.Void && IsPlainData(result)))
            new ReturnWeaver(module).MarkExits(method, NameOf(method), isEvent);

        var originalStart = method.Body.Instructions[0];
        List<Instruction> marks =
        [
            LoadNameWithAssembly(method),
            Call(nameof(SourceMarks.BeginsEntry)),
            Instruction.Create(OpCodes.Dup),
            Instruction.Create(OpCodes.Stloc, isEvent),
            Instruction.Create(OpCodes.Brfalse, originalStart),
        ];
        foreach (var parameter in method.Parameters.Where(parameter => IsPlainData(parameter.ParameterType)))
        {
            marks.Add(Instruction.Create(OpCodes.Ldstr, parameter.Name));
            marks.Add(Instruction.Create(OpCodes.Ldarg, parameter));
            marks.Add(Instruction.Create(OpCodes.Box, parameter.ParameterType));
            marks.Add(Call(nameof(SourceMarks.Argument)));
        }

        marks.Add(Call(nameof(SourceMarks.EndsEntry)));
        InsertAtStart(method, marks);
    }

    // Unlike InsertBefore, this leaves jumps to the first instruction as they are, so a loop doesn't repeat the marks.
    private static void InsertAtStart(MethodDefinition method, List<Instruction> marks)
    {
        for (int i = 0; i < marks.Count; i++)
            method.Body.Instructions.Insert(i, marks[i]);
    }

    private Instruction LoadNameWithAssembly(MethodReference method) =>
        Instruction.Create(OpCodes.Ldstr, $"{module.Assembly.Name.Name}:{NameOf(method)}");

    private Instruction Call(string mark) => Instruction.Create(OpCodes.Call, module.ImportMethod(typeof(SourceMarks), mark));
}
