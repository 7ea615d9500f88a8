using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Testing;

/// <summary>Makes every loop of a submission count its iterations, so that the simulator can stop an endless loop and report its
/// line.</summary>
/// <remarks>Each backward branch gets a call to <see cref="StepBudget"/>, a <i>tick</i>, that runs only if the branch is taken. A loop
/// takes one backward branch per iteration, however the compiler has arranged its condition. So a release build counts the same number of
/// ticks as a debug build.</remarks>
internal sealed class LoopWeaver(ModuleDefinition module)
{
    private readonly MethodReference _tick = module.ImportMethod(typeof(StepBudget), nameof(StepBudget.Tick));
    private readonly MethodReference _tickAt = module.ImportMethod(typeof(StepBudget), nameof(StepBudget.TickAt));

    /// <summary>Adds the ticks to a method. The caller must have expanded its short branches with <c>SimplifyMacros</c>.</summary>
    public void Weave(MethodBody body)
    {
        var original = body.Instructions.ToArray();
        // Offsets tell which branches go backward, but the instructions that earlier passes added have no offsets. So renumber all
        // instructions. The sequence points (source positions) follow, because each reads its offset from its instruction.
        for (int i = 0; i < original.Length; i++)
            original[i].Offset = i;

        // Maps the start of each loop to its first source line. Optimized code may have several branches back to the same start, and the
        // loop then extends to the last of them.
        var firstLines = original.SelectMany(BackwardTargets, (branch, start) => (Start: start, End: branch.Offset))
            .GroupBy(jump => jump.Start, jump => jump.End)
            .ToDictionary(ends => ends.Key, ends => FirstLine(body, ends.Key.Offset, ends.Max()));
        foreach (var branch in original)
        {
            foreach (var start in BackwardTargets(branch))
                CountJump(body, branch, start, Tick(firstLines[start]));
        }

        // If one loop calls a method with another loop, the stack must show which is the outer loop. Inlining would hide that.
        body.Method.NoInlining |= firstLines.Count > 0;
    }

    // The operand of a switch is an array of targets.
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
            // InsertBefore also makes jumps to this branch go through the tick.
            body.InsertBefore(branch, tick);
            return;
        }

        // A conditional branch must tick only when taken, so it is redirected through a trampoline that the fall-through path skips:
        //     brtrue tick;  br next;  tick: call Tick;  br start;  next: ...
        var skip = Instruction.Create(OpCodes.Br, branch.Next);
        body.InsertAfter(branch, [skip, .. tick, Instruction.Create(OpCodes.Br, start)]);
        if (branch.Operand is Instruction[] cases)
            branch.Operand = Array.ConvertAll(cases, target => target == start ? tick[0] : target);
        else
            branch.Operand = tick[0];
    }

    // Returns the IL for one tick. loopStart is the loop's first line; null if the loop has no line information.
    private Instruction[] Tick(SequencePoint? loopStart)
    {
        if (loopStart is null)
            return [Instruction.Create(OpCodes.Call, _tick)];
        return
        [
            Instruction.Create(OpCodes.Ldstr, loopStart.Document.Url),
            Instruction.Create(OpCodes.Ldc_I4, loopStart.StartLine),
            Instruction.Create(OpCodes.Call, _tickAt),
        ];
    }
}
