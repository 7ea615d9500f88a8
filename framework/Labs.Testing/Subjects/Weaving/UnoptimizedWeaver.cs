using System.Diagnostics;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Turns off JIT optimization for an assembly, so that a rerun of a failed trial gives stack traces with all frames and exact
/// lines.</summary>
/// <remarks>This replaces the assembly's <see cref="DebuggableAttribute"/>, and adds only <c>nop</c> instructions. Unlike a separate debug
/// build, the result therefore need not be checked again for forbidden code, and counts the same calls and loop iterations as the
/// original.</remarks>
internal static class UnoptimizedWeaver
{
    // Default | DisableOptimizations turns the optimizer off. The last flag makes the JIT compiler find statements in the IL, not the PDB.
    private const DebuggableAttribute.DebuggingModes Modes = DebuggableAttribute.DebuggingModes.Default
        | DebuggableAttribute.DebuggingModes.DisableOptimizations
        | DebuggableAttribute.DebuggingModes.IgnoreSymbolStoreSequencePoints;

    /// <summary>Rewrites a module. No instruction may have been added since it was read, because statements are found by offset.</summary>
    public static void Weave(ModuleDefinition module)
    {
        var attributes = module.Assembly.CustomAttributes;
        foreach (var old in attributes.Where(a => a.AttributeType.FullName == typeof(DebuggableAttribute).FullName).ToList())
            attributes.Remove(old);
        var constructor = module.ImportReference(typeof(DebuggableAttribute).GetConstructor([Modes.GetType()]));
        // The argument is given as a raw blob (ECMA-335, II.23.3): the prolog 1, 0, then the value, then 0, 0 for no named arguments. That
        // way, Cecil need not read the base library to find the size of the enum.
        attributes.Add(new CustomAttribute(constructor, [1, 0, .. BitConverter.GetBytes((int)Modes), 0, 0]));

        foreach (var method in module.MethodsWithBody())
            SeparateStatements(method);
    }

    // The runtime recognizes the start of a statement only where the stack is empty, or after a nop. A release build leaves values on the
    // stack between statements, so each statement gets a nop.
    private static void SeparateStatements(MethodDefinition method)
    {
        var starts = method.DebugInformation.GetSequencePointMapping().Keys;
        // A short branch might not reach across the nops, so make all branches long. InsertBefore gives each nop its statement's line.
        method.Body.SimplifyMacros();
        foreach (var start in starts)
            method.Body.InsertBefore(start, [Instruction.Create(OpCodes.Nop)]);
    }
}
