using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Marks the methods of a submission that implement a lab's contract, so that each call by the suite becomes an event.</summary>
/// <remarks>Calls within one lab's assembly get another mark, which leaves them out.</remarks>
internal sealed class EntryWeaver(ModuleDefinition module)
{
    // The types of the namespace System that can't be boxed, or whose content may be the student's own code.
    private static readonly string[] Opaque = ["Object", "Func", "Action", "Predicate", "Lazy", "Span", "ReadOnlySpan"];

    private readonly HashSet<string> _declared =
        [.. module.GetTypes().SelectMany(ContractsOf).SelectMany(contract => contract.Methods).Select(SignatureOf)];

    /// <summary>Whether a type is in the contract of a lab.</summary>
    public static bool IsOfContract(TypeReference type) => type.Scope.Name.EndsWith(".Api", StringComparison.Ordinal);

    /// <summary>Adds the marks.</summary>
    public void Weave()
    {
        var methods = module.MethodsWithBody().ToList();
        // The entries come first, because their lines are found by offset.
        foreach (var method in methods.Where(IsEntry))
            MarkEntry(method);
        // This mark comes first in the method, so that the changes before a call don't count as those of its event.
        foreach (var method in methods.Where(method => IsEntry(method) && !method.DeclaringType.IsValueType))
            MarkStep(method);
        foreach (var method in methods)
            MarkOwnCalls(method.Body);
    }

    private static IEnumerable<TypeDefinition> ContractsOf(TypeDefinition type) =>
        type.Interfaces.Select(implemented => implemented.InterfaceType).Append(type.BaseType).OfType<TypeReference>()
            .Where(IsOfContract).Select(contract => contract.Resolve()).Where(contract => contract is not null && !IsRecord(contract));

    // The name of an explicit implementation begins with that of its interface.
    private static string NameOf(MethodReference method) => method.Name.Split('.')[^1];

    private static string SignatureOf(MethodReference method) => $"{NameOf(method)}/{method.Parameters.Count}";

    private static bool IsRecord(TypeDefinition type) => type.Methods.Any(method => method.Name == "PrintMembers");

    // Only plain data is shown, because reading anything else might change the run.
    private static bool IsShown(TypeReference type)
    {
        if (type.IsByReference || type.IsRequiredModifier || type.ContainsGenericParameter)
            return false;
        if (type is GenericInstanceType generic && !generic.GenericArguments.All(IsShown))
            return false;
        if (IsOfContract(type))
            return type.Resolve() is { } definition && (definition.IsEnum || IsRecord(definition));
        string name = type.GetElementType().Name.Split('`')[0];
        if (type.Namespace.StartsWith("System.Collections.", StringComparison.Ordinal))
            return !name.Contains("Enumera", StringComparison.Ordinal);
        return type.Namespace == "System" && !Opaque.Contains(name);
    }

    private bool IsEntry(MethodDefinition? method) =>
        method is { IsVirtual: true, IsGetter: false } && _declared.Contains(SignatureOf(method));

    private bool CallsContract(Instruction call)
    {
        if (call is not { OpCode.Code: Code.Call or Code.Callvirt, Operand: MethodReference { HasThis: true } callee })
            return false;
        if (callee.DeclaringType.Scope == module && !callee.DeclaringType.IsArray)
            return IsEntry(callee.Resolve());
        return call.OpCode.Code == Code.Callvirt && IsOfContract(callee.DeclaringType)
            && !callee.Name.StartsWith("get_", StringComparison.Ordinal);
    }

    private void MarkOwnCalls(MethodBody body)
    {
        foreach (var call in body.Instructions.Where(CallsContract).ToList())
        {
            body.SimplifyMacros();
            var callee = (MethodReference)call.Operand;
            // Between two labs, only the calls that deliver or execute something are worth an event.
            bool mayBeShown = callee.ReturnType.MetadataType == MetadataType.Void || ReturnWeaver.IsBytes(callee.ReturnType);
            var name = mayBeShown ? LoadName(callee) : Instruction.Create(OpCodes.Ldstr, NameOf(callee));
            body.InsertBefore(call, [name, Call(nameof(SourceMarks.CallsContract))]);
        }
    }

    private void MarkStep(MethodDefinition method)
    {
        var instructions = method.Body.Instructions;
        List<Instruction> marks =
        [
            Instruction.Create(OpCodes.Ldarg_0),
            Instruction.Create(OpCodes.Ldstr, NameOf(method)),
            Call(nameof(SourceMarks.BeginsStep)),
            Instruction.Create(OpCodes.Brfalse, instructions[0]),
        ];
        foreach (var parameter in method.Parameters.Where(parameter => IsShown(parameter.ParameterType)))
        {
            marks.Add(Instruction.Create(OpCodes.Ldarg, parameter));
            marks.Add(Instruction.Create(OpCodes.Box, parameter.ParameterType));
            marks.Add(Call(nameof(SourceMarks.StepArgument)));
        }

        for (int i = 0; i < marks.Count; i++)
            instructions.Insert(i, marks[i]);
    }

    private void MarkEntry(MethodDefinition method)
    {
        var isShown = method.Body.AddVariable(module.TypeSystem.Boolean);
        var result = method.ReturnType;
        if (ReturnWeaver.IsTask(result) || (result.MetadataType != MetadataType.Void && IsShown(result)))
            new ReturnWeaver(module).MarkExits(method, NameOf(method), isShown);

        var instructions = method.Body.Instructions;
        List<Instruction> marks =
        [
            LoadName(method),
            Call(nameof(SourceMarks.BeginsEntry)),
            Instruction.Create(OpCodes.Dup),
            Instruction.Create(OpCodes.Stloc, isShown),
            Instruction.Create(OpCodes.Brfalse, instructions[0]),
        ];
        foreach (var parameter in method.Parameters.Where(parameter => IsShown(parameter.ParameterType)))
        {
            marks.Add(Instruction.Create(OpCodes.Ldstr, parameter.Name));
            marks.Add(Instruction.Create(OpCodes.Ldarg, parameter));
            marks.Add(Instruction.Create(OpCodes.Box, parameter.ParameterType));
            marks.Add(Call(nameof(SourceMarks.Argument)));
        }

        marks.Add(Call(nameof(SourceMarks.EndsEntry)));
        for (int i = 0; i < marks.Count; i++)
            instructions.Insert(i, marks[i]);
    }

    private Instruction LoadName(MethodReference method) =>
        Instruction.Create(OpCodes.Ldstr, $"{module.Assembly.Name.Name}:{NameOf(method)}");

    private Instruction Call(string mark) => Instruction.Create(OpCodes.Call, module.ImportMethod(typeof(SourceMarks), mark));
}
