using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Testing;

/// <summary>Makes each loop of a submission count its rounds, with its first line.</summary>
/// <remarks>Only a backward branch that is taken counts. A loop has one of these in each round, however the compiler has arranged its
/// condition. So optimized code takes as many steps as a debug build.</remarks>
internal sealed class LoopWeaver(ModuleDefinition module)
{
    private readonly MethodReference _tick = module.ImportMethod(typeof(StepBudget), nameof(StepBudget.Tick));
    private readonly MethodReference _tickAt = module.ImportMethod(typeof(StepBudget), nameof(StepBudget.TickAt));

    /// <summary>Rewrites a method whose branches have their long forms.</summary>
    public void Weave(MethodBody body)
    {
        var original = body.Instructions.ToArray();
        // Earlier weavers have added instructions without offsets. Only their order matters here, and the lines follow their instructions.
        for (int i = 0; i < original.Length; i++)
            original[i].Offset = i;

        // Optimized code may have several branches back to the start of one loop.
        var loops = original.SelectMany(BackwardTargets, (branch, start) => (Start: start, End: branch.Offset))
            .GroupBy(jump => jump.Start, jump => jump.End)
            .ToDictionary(ends => ends.Key, ends => FirstLine(body, ends.Key.Offset, ends.Max()));
        foreach (var branch in original)
        {
            foreach (var start in BackwardTargets(branch))
                CountJump(body, branch, start, Tick(loops[start]));
        }

        // The stack must show which of two loops has called the other.
        body.Method.NoInlining |= loops.Count > 0;
    }

    private static Instruction[] BackwardTargets(Instruction branch) => branch.Operand switch
    {
        Instruction target when target.Offset <= branch.Offset => [target],
        Instruction[] cases => [.. cases.Where(target => target.Offset <= branch.Offset).Distinct()],
        _ => [],
    };

    private static SequencePoint? FirstLine(MethodBody body, int start, int end) => body.Method.DebugInformation.SequencePoints
        .Where(point => !point.IsHidden && point.Offset >= start && point.Offset <= end)
        .MinBy(point => point.StartLine);

    private static void CountJump(MethodBody body, Instruction branch, Instruction start, Instruction[] tick)
    {
        if (branch.OpCode.FlowControl != FlowControl.Cond_Branch)
        {
            body.InsertBefore(branch, tick);
            return;
        }

        // A conditional branch takes a detour, which the code after it skips.
        var skip = Instruction.Create(OpCodes.Br, branch.Next);
        body.InsertAfter(branch, [skip, .. tick, Instruction.Create(OpCodes.Br, start)]);
        if (branch.Operand is Instruction[] cases)
            branch.Operand = Array.ConvertAll(cases, target => target == start ? tick[0] : target);
        else
            branch.Operand = tick[0];
    }

    private Instruction[] Tick(SequencePoint? first)
    {
        if (first is null)
            return [Instruction.Create(OpCodes.Call, _tick)];
        return
        [
            Instruction.Create(OpCodes.Ldstr, first.Document.Url),
            Instruction.Create(OpCodes.Ldc_I4, first.StartLine),
            Instruction.Create(OpCodes.Call, _tickAt),
        ];
    }
}
