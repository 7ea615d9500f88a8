using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Instruments the methods through which the tests call a submission, so that a trace shows each call with its
/// arguments.</summary>
/// <remarks>
/// <para>When a test calls the student's <c>Put("a")</c>, the trace should show <c>Put(key: "a")</c>, and later the result. The test calls
/// the student's object directly, so the method has to announce itself. Such a method is an <i>entry</i>: it implements a method of a
/// <i>contract</i>, a type in a lab's <c>*.Api</c> assembly. This class adds calls to <see cref="SourceMarks"/>, the <i>marks</i>, in three
/// passes. In the assembly <c>Kv</c>, the result is:</para>
/// <code>
/// Task Put(string key)
/// {
///     if (BeginsStep(this, "Put")) StepArgument(key);           // pass 2: later changes of fields are credited to this call
///     bool isCallTraced = BeginsEntry("Kv:Put");                // pass 1: the event Put(key: "a")
///     if (isCallTraced) { Argument("key", key); EndsEntry(); }
///     ...the original body, with Exits(result, ...) before each return, also from pass 1...
/// }
///
/// CallsContract("Put"); Put("b");                               // pass 3: wherever the student's own code calls Put
/// </code>
/// <para>Pass 3 keeps the submission's own calls out of the trace. A method can't see who calls it, so the caller leaves a note that makes
/// the next <c>BeginsEntry</c> return false.</para>
/// <para>The compiler doesn't check the inserted IL against the marks' parameters, so run <c>WeavingTests</c> and <c>SourceLineTests</c>
/// after a change. This class leaves branches in their long form, and <see cref="Weaver"/> shortens them later.</para>
/// </remarks>
internal sealed class EntryWeaver(ModuleDefinition module)
{
    // System types whose values are never shown. Spans can't be boxed, and the others may hold the student's own code.
    private static readonly string[] OpaqueTypes = ["Object", "Func", "Action", "Predicate", "Lazy", "Span", "ReadOnlySpan"];

    // The methods of the contract types that this module implements, as name and number of parameters: "Put/1".
    private readonly HashSet<string> _contractSignatures =
        [.. module.GetTypes().SelectMany(ContractsOf).SelectMany(contract => contract.Methods).Select(SignatureOf)];

    /// <summary>Whether a type is declared in the contract assembly of any lab.</summary>
    public static bool IsContractType(TypeReference type) => type.Scope.Name.EndsWith(".Api", StringComparison.Ordinal);

    public void Weave()
    {
        var methods = module.MethodsWithBody().ToList();
        // MarkEntry must come first. It also marks the returns, and finding their lines relies on the original IL offsets.
        foreach (var method in methods.Where(IsEntry))
            MarkEntry(method);
        // Both MarkEntry and MarkFieldStep insert at the very start of the method, so the code inserted last runs first. BeginsStep must
        // run before BeginsEntry, or field changes from before the call would be attributed to the call's event.
        // BeginsStep takes 'this' as an object, but in a struct, 'this' is an address. So structs are skipped.
        foreach (var method in methods.Where(method => IsEntry(method) && !method.DeclaringType.IsValueType))
            MarkFieldStep(method);
        foreach (var method in methods)
            MarkCallsBySubmission(method.Body);
    }

    // The contract types that a type directly implements or extends. Records are skipped, because they are only data.
    private static IEnumerable<TypeDefinition> ContractsOf(TypeDefinition type) =>
        type.Interfaces.Select(implemented => implemented.InterfaceType).Append(type.BaseType).OfType<TypeReference>()
            .Where(IsContractType).Select(contract => contract.Resolve()).Where(contract => contract is not null && !IsRecord(contract));

    // Strips the interface from the name of an explicit implementation: "Labs.IStore.Put" becomes "Put".
    private static string NameOf(MethodReference method) => method.Name.Split('.')[^1];

    private static string SignatureOf(MethodReference method) => $"{NameOf(method)}/{method.Parameters.Count}";

    // The compiler generates the method PrintMembers for each record.
    private static bool IsRecord(TypeDefinition type) => type.Methods.Any(method => method.Name == "PrintMembers");

    // Whether a value of this type may be boxed and shown in a trace. Formatting anything but plain data might change the run. For example,
    // enumerating a lazy IEnumerable would run the student's code.
    private static bool IsPlainData(TypeReference type)
    {
        // Reject ref, out and in parameters, and types that depend on a type parameter, which could stand for anything.
        if (type.IsByReference || type.IsRequiredModifier || type.ContainsGenericParameter)
            return false;
        if (type is GenericInstanceType generic && !generic.GenericArguments.All(IsPlainData))
            return false;
        if (IsContractType(type))
            return type.Resolve() is { } definition && (definition.IsEnum || IsRecord(definition));
        string name = type.GetElementType().Name.Split('`')[0];
        if (type.Namespace.StartsWith("System.Collections.", StringComparison.Ordinal))
            // "Enumera" matches both IEnumerable and IEnumerator.
            return !name.Contains("Enumera", StringComparison.Ordinal);
        return type.Namespace == "System" && !OpaqueTypes.Contains(name);
    }

    // Matches only by name and number of parameters, whatever class declares the method. In IL, an instance method that implements an
    // interface is virtual. A getter only reads state, so its calls aren't shown as events.
    private bool IsEntry(MethodDefinition? method) =>
        method is { IsVirtual: true, IsGetter: false } && _contractSignatures.Contains(SignatureOf(method));

    // Whether an instruction calls an entry of this assembly directly, or calls a method (not a getter) through a contract type.
    private bool IsContractCall(Instruction call)
    {
        if (call is not { OpCode.Code: Code.Call or Code.Callvirt, Operand: MethodReference { HasThis: true } callee })
            return false;
        if (callee.DeclaringType.Scope == module && !callee.DeclaringType.IsArray)
            return IsEntry(callee.Resolve());
        return call.OpCode.Code == Code.Callvirt && IsContractType(callee.DeclaringType)
            && !callee.Name.StartsWith("get_", StringComparison.Ordinal);
    }

    private void MarkCallsBySubmission(MethodBody body)
    {
        foreach (var call in body.Instructions.Where(IsContractCall).ToList())
        {
            // A short branch might not reach across the inserted code, so make all branches long.
            body.SimplifyMacros();
            var callee = (MethodReference)call.Operand;
            // Calls within this assembly are hidden. A call into another lab's solution, as when Raft calls a state machine, is still worth
            // an event if it delivers something (returns void) or executes a command (returns bytes). The note says which case applies:
            // "Kv:Put" hides the call only if the callee is in the assembly Kv, whereas a plain "Put" always hides it.
            bool isShownIfInOtherLab = callee.ReturnType.MetadataType == MetadataType.Void || ReturnWeaver.IsBytes(callee.ReturnType);
            var name = isShownIfInOtherLab ? LoadNameWithAssembly(callee) : Instruction.Create(OpCodes.Ldstr, NameOf(callee));
            // InsertBefore also makes branches to the call go through the mark.
            body.InsertBefore(call, [name, Call(nameof(SourceMarks.CallsContract))]);
        }
    }

    // To show what a call changed, a report compares the student's fields before and after it. The stretch between two such snapshots is a
    // step. BeginsStep starts one, and returns false if it can't, as in a run that records no fields.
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
        var isCallTraced = method.Body.AddVariable(module.TypeSystem.Boolean);
        var returnType = method.ReturnType;
        // MarkExits makes the trace show the result. A plain value is shown only if the call is traced. A task's result is shown even if
        // the submission itself made the call, because no other event says why that call ended.
        if (ReturnWeaver.IsTask(returnType) || (returnType.MetadataType != MetadataType.Void && IsPlainData(returnType)))
            new ReturnWeaver(module).MarkExits(method, NameOf(method), isCallTraced);

        var originalStart = method.Body.Instructions[0];
        List<Instruction> marks =
        [
            LoadNameWithAssembly(method),
            Call(nameof(SourceMarks.BeginsEntry)),
            Instruction.Create(OpCodes.Dup),
            Instruction.Create(OpCodes.Stloc, isCallTraced),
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

    // Unlike InsertBefore, this leaves branches pointing at the original first instruction, so a loop that starts there doesn't repeat the
    // marks.
    private static void InsertAtStart(MethodDefinition method, List<Instruction> marks)
    {
        for (int i = 0; i < marks.Count; i++)
            method.Body.Instructions.Insert(i, marks[i]);
    }

    private Instruction LoadNameWithAssembly(MethodReference method) =>
        Instruction.Create(OpCodes.Ldstr, $"{module.Assembly.Name.Name}:{NameOf(method)}");

    private Instruction Call(string mark) => Instruction.Create(OpCodes.Call, module.ImportMethod(typeof(SourceMarks), mark));
}
