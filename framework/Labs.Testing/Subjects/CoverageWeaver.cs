using Labs.Framework;
using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Marks the places at which a submission uses its state, so that a stalled run can show the code that it skips.</summary>
/// <remarks>So many marks would slow every trial down. They go into a copy of the submission, which only repeats stalled runs.</remarks>
internal static class CoverageWeaver
{
    private static readonly string[] Changing =
    [
        "Add", "Clear", "Dequeue", "Enqueue", "ExceptWith", "Insert", "Pop", "Push", "Remove", "TryAdd", "TryDequeue", "UnionWith", "set_",
    ];

    /// <summary>Marks a module, and adds its places to those of the other modules. A mark names its place by the index.</summary>
    public static void Weave(ModuleDefinition module, List<CodeSite> sites)
    {
        var reaches = module.ImportReference(typeof(SourceMarks).GetMethod(nameof(SourceMarks.Reaches)));
        foreach (var method in module.GetTypes().SelectMany(type => type.Methods))
        {
            var found = SitesOf(method).ToList();
            if (found.Count == 0)
                continue;
            method.Body.SimplifyMacros();
            foreach (var (instruction, site) in found)
            {
                Instruction[] mark = [Instruction.Create(OpCodes.Ldc_I4, sites.Count), Instruction.Create(OpCodes.Call, reaches)];
                SourceMarkWeaver.InsertBefore(method.Body.GetILProcessor(), instruction, mark);
                sites.Add(site);
            }

            method.Body.OptimizeMacros();
        }
    }

    // What a constructor or an 'init' accessor assigns is a new object, and no change.
    private static IEnumerable<(Instruction, CodeSite)> SitesOf(MethodDefinition method)
    {
        if (!method.HasBody || method.IsConstructor || method is { IsSetter: true, ReturnType.IsRequiredModifier: true }
            || SourceMarkWeaver.LinesOf(method).ToList() is not [var first, ..] lines)
            yield break;
        var source = method.DebugInformation.StateMachineKickOffMethod ?? method;
        string name = NameOf(source);
        var begins = source.HasParameters && !IsInner(source) ? CodeUse.BeginsWithInput : CodeUse.Begins;
        yield return (first.Instruction, new CodeSite(begins, name, name, LineOf(first.Point)));
        var receivers = Receivers.In(method.Body);
        foreach (var (instruction, point) in lines)
        {
            foreach (var (use, member) in UsesOf(instruction, receivers.GetValueOrDefault(instruction), method.Module))
                yield return (instruction, new CodeSite(use, name, member, LineOf(point)));
        }
    }

    private static IEnumerable<(CodeUse, string)> UsesOf(Instruction instruction, object? receiver, ModuleDefinition module) =>
        instruction.Operand switch
        {
            FieldReference field when IsOwn(field.DeclaringType) && !IsGenerated(field.DeclaringType) =>
                [(instruction.OpCode.Code == Code.Stfld ? CodeUse.Changes : CodeUse.Reads, NameOf(field))],
            MethodReference { Name: not ".ctor" } method when IsOwn(method.DeclaringType) => [(CodeUse.Calls, NameOf(method))],
            MethodReference { Name: nameof(IPeer.CallAsync) } method => [(CodeUse.Sends, NameOf(method))],
            MethodReference method when SourceMarkWeaver.IsCallback(instruction, module) => [(CodeUse.Delivers, NameOf(method))],
            MethodReference { Name: "SetResult" or "TrySetResult", DeclaringType.Namespace: "System.Threading.Tasks" } =>
                [(CodeUse.Completes, "")],
            _ when ChangesReceiver(instruction) => FieldsOf(receiver, module).Select(field => (CodeUse.Changes, field)),
            _ => [],
        };

    private static bool ChangesReceiver(Instruction instruction) => instruction.Operand is MethodReference method
        ? method.DeclaringType.Namespace == "System.Collections.Generic"
            && Changing.Any(verb => method.Name.StartsWith(verb, StringComparison.Ordinal))
        : instruction.OpCode.Code is Code.Initobj or Code.Stobj || instruction.OpCode.Name.Split('.')[0] is "stelem" or "stind";

    // A parameter may be any field of its type.
    private static IEnumerable<string> FieldsOf(object? receiver, ModuleDefinition module) => receiver switch
    {
        FieldReference field when IsOwn(field.DeclaringType) && !IsGenerated(field.DeclaringType) => [NameOf(field)],
        MethodReference getter when IsOwn(getter.DeclaringType) => [$"{TypeOf(getter)}::{getter.Name["get_".Length..]}"],
        ParameterDefinition parameter => module.GetTypes().Where(type => !IsGenerated(type)).SelectMany(type => type.Fields)
            .Where(field => field.FieldType.FullName == parameter.ParameterType.FullName).Select(NameOf),
        _ => [],
    };

    private static bool IsOwn(TypeReference type) => type.GetElementType() is TypeDefinition;

    // The fields of closures and state machines are local variables.
    private static bool IsGenerated(TypeReference type) => type.GetElementType() is { IsNested: true, Name: ['<', ..] };

    // The lambdas of a constructor are handlers and timers, which have nothing to do with each other.
    private static bool IsInner(MemberReference method) => method.Name is ['<', not '.', ..];

    // The compiler puts the name in the source between angle brackets, for a lambda, a property's field and a captured parameter.
    private static string NameOf(MemberReference member) =>
        $"{TypeOf(member)}::{(IsInner(member) ? member.Name.TrimStart('<').Split('>')[0] : member.Name)}";

    private static string TypeOf(MemberReference member)
    {
        var type = member.DeclaringType.GetElementType();
        return IsGenerated(type) ? TypeOf(type) : type.FullName;
    }

    private static SourceLine LineOf(SequencePoint point) => new(point.Document.Url, point.StartLine);
}
