using System.Diagnostics;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Makes the runtime run an assembly without optimization, so that its stack traces have all frames and exact lines.</summary>
/// <remarks>The instructions stay the same. So the assembly needs no second check, and counts the same steps.</remarks>
internal static class UnoptimizedWeaver
{
    private const DebuggableAttribute.DebuggingModes Modes = DebuggableAttribute.DebuggingModes.Default
        | DebuggableAttribute.DebuggingModes.DisableOptimizations
        | DebuggableAttribute.DebuggingModes.IgnoreSymbolStoreSequencePoints;

    /// <summary>Rewrites a module. No instruction may have been added since it was read, because statements are found by offset.</summary>
    public static void Weave(ModuleDefinition module)
    {
        var attributes = module.Assembly.CustomAttributes;
        foreach (var old in attributes.Where(one => one.AttributeType.FullName == typeof(DebuggableAttribute).FullName).ToList())
            attributes.Remove(old);
        var constructor = module.ImportReference(typeof(DebuggableAttribute).GetConstructor([Modes.GetType()]));
        // With the argument as bytes, the writer need not read the base library to find the size of the enum.
        attributes.Add(new CustomAttribute(constructor, [1, 0, .. BitConverter.GetBytes((int)Modes), 0, 0]));

        foreach (var method in module.MethodsWithBody())
            SeparateStatements(method);
    }

    // The runtime sees a new statement where the stack is empty, or after a nop. A release build leaves values on the stack.
    private static void SeparateStatements(MethodDefinition method)
    {
        var starts = method.DebugInformation.GetSequencePointMapping().Keys;
        method.Body.SimplifyMacros();
        foreach (var start in starts)
            method.Body.InsertBefore(start, [Instruction.Create(OpCodes.Nop)]);
    }
}
