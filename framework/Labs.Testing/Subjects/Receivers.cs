using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Testing;

/// <summary>Finds out where the objects come from on which instructions work, by following the evaluation stack.</summary>
internal static class Receivers
{
    /// <summary>Returns the origin of each instruction's first operand: a field, a parameter or a property's getter. An element of a
    /// collection has the origin of the collection.</summary>
    public static Dictionary<Instruction, object?> In(MethodBody body)
    {
        Dictionary<Instruction, object?> receivers = [];
        Dictionary<Instruction, List<object?>> atTargets = [];
        List<object?> stack = [];
        foreach (var instruction in body.Instructions)
        {
            if (instruction.Previous?.OpCode.FlowControl is FlowControl.Branch or FlowControl.Return or FlowControl.Throw)
                stack = atTargets.GetValueOrDefault(instruction, []);
            // A catch block begins with an exception that no instruction has pushed.
            int kept = Math.Max(0, stack.Count - Popped(instruction));
            object? first = receivers[instruction] = stack.ElementAtOrDefault(kept);
            stack = [.. stack.Take(kept), .. Enumerable.Repeat(OriginOf(instruction, first, body), Pushed(instruction))];
            if (instruction.Operand is Instruction target)
                atTargets.TryAdd(target, stack);
        }

        return receivers;
    }

    private static object? OriginOf(Instruction instruction, object? first, MethodBody body) => instruction.Operand switch
    {
        FieldReference or ParameterDefinition => instruction.Operand,
        MethodReference { Name: "get_Item" } => first,
        MethodReference method => method.Name.StartsWith("get_", StringComparison.Ordinal) ? method : null,
        _ when instruction.OpCode.Code is >= Code.Ldarg_0 and <= Code.Ldarg_3 and var code =>
            body.Method.Parameters.ElementAtOrDefault(code - Code.Ldarg_0 - (body.Method.HasThis ? 1 : 0)),
        _ => instruction.OpCode.Code is Code.Dup or Code.Ldelema or Code.Ldelem_Ref ? first : null,
    };

    // The name of a fixed behavior has one part for each value, as in Popref_popi_popi.
    private static int Popped(Instruction instruction) => (instruction.OpCode.StackBehaviourPop, instruction.Operand) switch
    {
        (StackBehaviour.Varpop, IMethodSignature method) =>
            method.Parameters.Count + (method.HasThis && instruction.OpCode.Code != Code.Newobj ? 1 : 0),
        (StackBehaviour.Pop0, _) => 0,
        (StackBehaviour.Varpop or StackBehaviour.PopAll, _) => int.MaxValue,
        var (behavior, _) => behavior.ToString().Split('_').Length,
    };

    private static int Pushed(Instruction instruction) => instruction.OpCode.StackBehaviourPush switch
    {
        StackBehaviour.Varpush => ((IMethodSignature)instruction.Operand).ReturnType.GetElementType().FullName == "System.Void" ? 0 : 1,
        StackBehaviour.Push0 => 0,
        StackBehaviour.Push1_push1 => 2,
        _ => 1,
    };
}
