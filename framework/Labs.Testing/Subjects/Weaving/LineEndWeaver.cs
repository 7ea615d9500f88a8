using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Rewrites a submission so that it ends lines with LF on every system, and a seed gives the same run on Windows as
/// elsewhere.</summary>
/// <remarks>
/// <para>The content of a message helps to decide whether the simulator drops or delays it, so a CR LF would change the run. This pass
/// redirects members such as <c>Environment.NewLine</c> to their replacements in <see cref="UnixLineEnds"/>.</para>
/// <para>A replacement must have the same effect on the stack as the instruction that it replaces. Each overload that is redirected needs
/// its own replacement, or weaving throws.</para>
/// </remarks>
internal sealed class LineEndWeaver(ModuleDefinition module)
{
    private const string JsonNodes = "System.Text.Json.Nodes";

    // JsonNode.ToString writes several lines, but compiles to a call of Object.ToString. Those calls are replaced only in a module that
    // uses JSON nodes.
    private readonly bool _usesJsonNodes = module.GetTypeReferences().Any(type => type.Namespace == JsonNodes);

    /// <summary>Rewrites all methods of a module.</summary>
    /// <returns>Whether anything has changed.</returns>
    public bool Weave()
    {
        bool hasChanged = false;
        foreach (var method in module.MethodsWithBody())
        {
            foreach (var instruction in method.Body.Instructions.ToArray())
                hasChanged |= TryReplace(instruction) || TryConvertInterpolatedJson(method.Body, instruction);
        }

        return hasChanged;
    }

    private bool TryReplace(Instruction instruction)
    {
        // The prefix "constrained." is valid only before a virtual call, so such a call can't be replaced.
        if (instruction.Previous?.OpCode.Code == Code.Constrained || Replacement(instruction) is not { } replacement)
            return false;
        // The replacements are static, so callvirt, newobj and initobj become plain calls. ldftn, which makes a delegate, stays.
        (instruction.OpCode, instruction.Operand) = (instruction.OpCode.Code == Code.Ldftn ? OpCodes.Ldftn : OpCodes.Call, replacement);
        return true;
    }

    private MethodReference? Replacement(Instruction instruction)
    {
        // "new JsonWriterOptions()" compiles to initobj, because the type is a struct.
        if (instruction is { OpCode.Code: Code.Initobj, Operand: TypeReference { FullName: "System.Text.Json.JsonWriterOptions" } })
            return ImportReplacement(nameof(UnixLineEnds.Initialize));
        if (instruction.Operand is not MethodReference method)
            return null;
        string? name = (method.DeclaringType.FullName, method.Name, instruction.OpCode.Code) switch
        {
            ("System.Environment", "get_NewLine", _) => nameof(UnixLineEnds.NewLine),
            ("System.String", "ReplaceLineEndings", _) when !method.HasParameters => nameof(UnixLineEnds.ReplaceLineEndings),
            ("System.Text.StringBuilder", "AppendLine", _) => nameof(UnixLineEnds.AppendLine),
            ("System.Text.Json.JsonSerializerOptions", ".ctor", Code.Newobj) => nameof(UnixLineEnds.CreateOptions),
            // Some of .NET's exceptions, such as ArgumentOutOfRangeException, have a message of two lines.
            ("System.Exception", "get_Message", Code.Callvirt) => nameof(UnixLineEnds.Message),
            ("System.Object", "ToString", Code.Callvirt) when _usesJsonNodes => nameof(UnixLineEnds.TextOf),
            _ => null,
        };
        return name is null ? null : ImportReplacement(name, method);
    }

    // In $"{json}", it is .NET that calls ToString, so there is no call to replace. Instead, convert the node to a string first, and turn
    // AppendFormatted<JsonNode> into AppendFormatted<string>.
    private bool TryConvertInterpolatedJson(MethodBody body, Instruction instruction)
    {
        if (instruction.Operand is not GenericInstanceMethod { Name: "AppendFormatted", Parameters.Count: 1 } append
            || append.GenericArguments[0] is not { Namespace: JsonNodes, Name: "JsonNode" or "JsonObject" or "JsonArray" })
            return false;
        instruction.Operand = new GenericInstanceMethod(append.ElementMethod) { GenericArguments = { module.TypeSystem.String } };
        body.SimplifyMacros();
        body.CallBefore(instruction, ImportReplacement(nameof(UnixLineEnds.InsertedTextOf)));
        body.OptimizeMacros();
        return true;
    }

    /// <summary>Imports a method of <see cref="UnixLineEnds"/>, choosing the overload whose parameters match the replaced method.</summary>
    private MethodReference ImportReplacement(string name, MethodReference? replaced = null)
    {
        // The replacement of an instance method takes the instance as an extra first parameter.
        int instanceParameters = replaced is { HasThis: true, Name: not ".ctor" } ? 1 : 0;
        return module.ImportReference(typeof(UnixLineEnds).GetMethods().Single(method => method.Name == name
            && (replaced is null || method.GetParameters().Skip(instanceParameters).Select(parameter => parameter.ParameterType.Name)
                .SequenceEqual(replaced.Parameters.Select(parameter => parameter.ParameterType.Name), StringComparer.Ordinal))));
    }
}
