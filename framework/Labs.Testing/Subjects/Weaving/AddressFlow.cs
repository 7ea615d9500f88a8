using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Testing;

/// <summary>Follows an address through a method, to find the instructions that may write through it.</summary>
/// <remarks>
/// <para>Some code changes a field or an item without naming it at that moment: <c>counts[i]++</c>, an <c>out</c> argument, a <c>ref</c>
/// local, or a span. It first takes an address, and that alone doesn't say whether the code reads or writes, or at which line. So this
/// class follows the address, on the stack and in local variables, along every path of the method. A span counts as an address.</para>
/// <para>The body's macros must have been expanded with <c>SimplifyMacros</c>.</para>
/// </remarks>
internal sealed class AddressFlow
{
    private readonly MethodBody _body;
    private readonly HashSet<Position> _seen = [];
    private readonly Queue<Position> _pending = [];
    private readonly List<Instruction> _writers = [];
    private bool _isLost;

    private AddressFlow(MethodBody body) => _body = body;

    /// <summary>Lists the instructions that may write through the address that another one produces. Returns null if the address goes where
    /// it can't be followed, for example into the method's result.</summary>
    public static List<Instruction>? WritersOf(Instruction producer, MethodBody body)
    {
        var flow = new AddressFlow(body);
        flow.FollowResult(producer);
        while (flow._pending.TryDequeue(out var position))
            flow.Advance(position);
        return flow._isLost ? null : flow._writers;
    }

    private void FollowResult(Instruction producer)
    {
        // A constructor that is called without newobj fills a local variable in place. It could be any span of the method.
        if (producer is { OpCode.Code: Code.Call, Operand: MethodReference { Name: ".ctor" } })
        {
            foreach (var local in _body.Variables.Where(local => LibraryCalls.IsSpan(local.VariableType)))
                Continue(producer, above: 0, local);
        }
        else
        {
            Continue(producer, above: 0);
        }
    }

    private void Continue(Instruction done, int above, VariableDefinition? local = null)
    {
        foreach (var position in SuccessorsOf(done).Select(next => new Position(next, above, local)).Where(_seen.Add))
            _pending.Enqueue(position);
    }

    private void Advance(Position position)
    {
        var (next, above, local) = position;
        if (local is not null)
        {
            if (next.Operand == local && next.OpCode.Code is Code.Ldloc or Code.Ldloca)
                Continue(next, above: 0);
            if (next.Operand != local || next.OpCode.Code != Code.Stloc)
                Continue(next, above: 0, local);
        }
        else if (PopsOf(next) <= above)
        {
            Continue(next, above - PopsOf(next) + PushesOf(next));
        }
        else
        {
            Consume(next, above);
        }
    }

    private void Consume(Instruction user, int above)
    {
        switch (user.OpCode.Code, user.Operand)
        {
            case (Code.Dup, _):
                Continue(user, above: 0);
                Continue(user, above: 1);
                break;
            // The address of a struct leads to that of one of its fields.
            case (Code.Ldflda, _):
                Continue(user, above: 0);
                break;
            case (Code.Stloc, VariableDefinition local):
                Continue(user, above: 0, local);
                break;
            case (Code.Ldfld or Code.Ldobj or Code.Pop or (>= Code.Ldind_I1 and <= Code.Ldind_Ref), _):
                break;
            case (Code.Initobj, _):
            case (Code.Stfld or Code.Stobj or Code.Stind_I or (>= Code.Stind_Ref and <= Code.Stind_R8), _) when above == 1:
                _writers.Add(user);
                break;
            case (Code.Call or Code.Callvirt or Code.Newobj, MethodReference called):
                if (Writes(called, operand: called.Parameters.Count - 1 - above))
                    _writers.Add(user);
                if (LibraryCalls.GivesAddress(called))
                    FollowResult(user);
                break;
            default:
                _isLost = true;
                break;
        }
    }

    // The writes inside the called method are not followed, so the call stands for them.
    private static bool Writes(MethodReference called, int operand)
    {
        bool isReceiver = operand == LibraryCalls.Receiver;
        var type = isReceiver ? called.DeclaringType : called.Parameters[operand].ParameterType;
        if (LibraryCalls.IsOfLibrary(called) && LibraryCalls.IsSpan(type))
            return LibraryCalls.Writes(called, operand);
        // The structs of .NET that a report shows, such as numbers and tuples, have no methods that change them.
        if (called.DeclaringType.GetElementType() is not TypeDefinition owner || called.Resolve() is not { } own)
            return !isReceiver || called.Name == ".ctor";
        return isReceiver ? !own.IsGetter && !IsReadOnly(own) && !IsReadOnly(owner) : !own.Parameters[operand].IsIn;
    }

    private static bool IsReadOnly(ICustomAttributeProvider member) =>
        member.CustomAttributes.Any(attribute => attribute.AttributeType.Name == "IsReadOnlyAttribute");

    private IEnumerable<Instruction> SuccessorsOf(Instruction done)
    {
        Instruction[] targets = done.Operand switch { Instruction target => [target], Instruction[] cases => cases, _ => [] };
        // Leaving a try block may run a finally block.
        if (done.OpCode.Code == Code.Leave)
            return targets.Concat(_body.ExceptionHandlers.Select(handler => handler.HandlerStart));
        bool fallsThrough = done.OpCode.FlowControl is not (FlowControl.Branch or FlowControl.Return or FlowControl.Throw);
        return fallsThrough ? targets.Append(done.Next) : targets;
    }

    // Cecil names a fixed effect on the stack after its values, such as Popref_popi_popi for three.
    private static int PopsOf(Instruction instruction) => (instruction.OpCode.StackBehaviourPop, instruction.Operand) switch
    {
        (StackBehaviour.Pop0, _) => 0,
        (StackBehaviour.Varpop, IMethodSignature called) =>
            called.Parameters.Count + (called.HasThis && instruction.OpCode.Code != Code.Newobj ? 1 : 0),
        (StackBehaviour.Varpop or StackBehaviour.PopAll, _) => int.MaxValue,
        var (behavior, _) => $"{behavior}".Split('_').Length,
    };

    private static int PushesOf(Instruction instruction) => (instruction.OpCode.StackBehaviourPush, instruction.Operand) switch
    {
        (StackBehaviour.Push0, _) => 0,
        (StackBehaviour.Push1_push1, _) => 2,
        (StackBehaviour.Varpush, IMethodSignature called) => called.ReturnType.GetElementType().MetadataType == MetadataType.Void ? 0 : 1,
        _ => 1,
    };

    /// <summary>Where the address is before an instruction runs: in a local variable, or else on the stack, below some values.</summary>
    private readonly record struct Position(Instruction Next, int Above, VariableDefinition? Local);
}
