using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Makes a submission call <see cref="UnixLineEnds"/> instead of the members whose line ends depend on the system.</summary>
internal sealed class LineEndWeaver(ModuleDefinition module)
{
    private const string JsonNodes = "System.Text.Json.Nodes";

    private readonly bool _usesJsonNodes = module.GetTypeReferences().Any(type => type.Namespace == JsonNodes);

    /// <summary>Rewrites all methods of a module.</summary>
    /// <returns>Whether anything has changed.</returns>
    public bool Weave()
    {
        bool hasChanged = false;
        foreach (var method in module.MethodsWithBody())
        {
            foreach (var use in method.Body.Instructions.ToArray())
                hasChanged |= TryReplace(use) || TryConvertInserted(method.Body, use);
        }

        return hasChanged;
    }

    private bool TryReplace(Instruction use)
    {
        // A prefix belongs to the virtual call that follows it.
        if (use.Previous?.OpCode.Code == Code.Constrained || Replacement(use) is not { } replacement)
            return false;
        (use.OpCode, use.Operand) = (use.OpCode.Code == Code.Ldftn ? OpCodes.Ldftn : OpCodes.Call, replacement);
        return true;
    }

    private MethodReference? Replacement(Instruction use)
    {
        if (use is { OpCode.Code: Code.Initobj, Operand: TypeReference { FullName: "System.Text.Json.JsonWriterOptions" } })
            return Find(nameof(UnixLineEnds.Initialize));
        if (use.Operand is not MethodReference method)
            return null;
        string? name = (method.DeclaringType.FullName, method.Name, use.OpCode.Code) switch
        {
            ("System.Environment", "get_NewLine", _) => nameof(UnixLineEnds.NewLine),
            ("System.String", "ReplaceLineEndings", _) when !method.HasParameters => nameof(UnixLineEnds.ReplaceLineEndings),
            ("System.Text.StringBuilder", "AppendLine", _) => nameof(UnixLineEnds.AppendLine),
            ("System.Text.Json.JsonSerializerOptions", ".ctor", Code.Newobj) => nameof(UnixLineEnds.CreateOptions),
            ("System.Exception", "get_Message", Code.Callvirt) => nameof(UnixLineEnds.Message),
            ("System.Object", "ToString", Code.Callvirt) when _usesJsonNodes => nameof(UnixLineEnds.TextOf),
            _ => null,
        };
        return name is null ? null : Find(name, method);
    }

    // In $"{json}", the base library calls ToString.
    private bool TryConvertInserted(MethodBody body, Instruction use)
    {
        if (use.Operand is not GenericInstanceMethod { Name: "AppendFormatted", Parameters.Count: 1 } append
            || append.GenericArguments[0] is not { Namespace: JsonNodes, Name: "JsonNode" or "JsonObject" or "JsonArray" })
            return false;
        use.Operand = new GenericInstanceMethod(append.ElementMethod) { GenericArguments = { module.TypeSystem.String } };
        body.SimplifyMacros();
        body.CallBefore(use, Find(nameof(UnixLineEnds.InsertedTextOf)));
        body.OptimizeMacros();
        return true;
    }

    /// <summary>Finds a method of <see cref="UnixLineEnds"/>; among overloads, the one with the replaced method's parameters.</summary>
    private MethodReference Find(string name, MethodReference? replaced = null)
    {
        int instances = replaced is { HasThis: true, Name: not ".ctor" } ? 1 : 0;
        return module.ImportReference(typeof(UnixLineEnds).GetMethods().Single(method => method.Name == name
            && (replaced is null || method.GetParameters().Skip(instances).Select(parameter => parameter.ParameterType.Name)
                .SequenceEqual(replaced.Parameters.Select(parameter => parameter.ParameterType.Name), StringComparer.Ordinal))));
    }
}
