using Labs.Framework;
using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Adds calls of <see cref="SourceMarks"/> to a submission, so that its events know their lines.</summary>
internal sealed class SourceMarkWeaver
{
    private const string Tasks = "System.Threading.Tasks";
    private const string Channels = "System.Threading.Channels";

    private static readonly string[] Acting =
        [typeof(IPeer).FullName!, typeof(IFifoLinks).FullName!, typeof(IPersister).FullName!, typeof(ISharedFolder).FullName!];

    private readonly ModuleDefinition _module;
    private readonly HashSet<string> _replies;

    private SourceMarkWeaver(ModuleDefinition module, IEnumerable<Site> sites)
    {
        _module = module;
        var generics = sites.Select(site => site.Instruction.Operand).OfType<GenericInstanceMethod>().ToList();
        var serialized = generics.Where(Serializes).Select(call => call.GenericArguments[0]).Where(type => type is TypeDefinition);
        _replies =
        [
            .. generics.Where(IsHandle).Select(handle => handle.GenericArguments[1]).Concat(serialized)
                .Concat(module.GetTypes().SelectMany(type => type.Interfaces).Select(implemented => implemented.InterfaceType)
                    .OfType<GenericInstanceType>().Where(type => type.ElementType.FullName == typeof(IRequest<>).FullName)
                    .Select(request => request.GenericArguments[0]))
                .Where(type => !type.IsGenericParameter && !type.IsValueType)
                .Select(type => type.GetElementType().FullName),
        ];
    }

    /// <summary>Marks the lines of a module that has symbols. No instruction may have been added yet, because lines are found by
    /// offset.</summary>
    public static void Weave(ModuleDefinition module)
    {
        Site[] sites = [.. module.GetTypes().SelectMany(type => type.Methods).SelectMany(SitesOf)];
        var weaver = new SourceMarkWeaver(module, sites);
        var marked = sites.Where(site => weaver.Acts(site) || weaver.MakesReply(site) || weaver.AsksContract(site) || Completes(site))
            .Select(site => site.Owner).ToHashSet();
        // A mark changes its instruction, so all waits are found first.
        var waits = sites.Select((site, i) => (site, Marks: weaver.WaitMarks(site, i > 0 ? sites[i - 1] : null)))
            .Where(wait => wait.Marks is not ([], [])).ToDictionary();
        var candidates = sites.Where(site =>
            marked.Contains(site.Owner) || marked.Contains(CalleeOf(site)) || waits.ContainsKey(site) || weaver.CallsOtherClass(site));
        foreach (var ofMethod in candidates.GroupBy(site => site.Body))
        {
            ofMethod.Key.SimplifyMacros();
            foreach (var site in ofMethod)
            {
                if (waits.TryGetValue(site, out var marks))
                    Surround(site, marks.Before, marks.After);
                else
                    weaver.Mark(site, marked);
            }

            ofMethod.Key.OptimizeMacros();
        }
    }

    private void Mark(Site site, HashSet<string> marked)
    {
        string callee = CalleeOf(site);
        var (before, after) = CallsOtherClass(site) ? ClassCallMarks(site) : ([], []);
        if (MakesReply(site))
            site.Body.InsertAfter(site.Instruction, [Dup(), .. Line(nameof(SourceMarks.Makes), site, site.Owner)]);
        else if (Acts(site))
            site.Body.InsertBefore(site.Instruction, Line(nameof(SourceMarks.Acts), site, site.Owner));
        else if (AsksContract(site))
            Surround(site, [.. Line(nameof(SourceMarks.Acts), site, site.Owner), .. before], [.. after, .. Asked(site)]);
        else if (Completes(site))
            Surround(site, Line(nameof(SourceMarks.Completes), site, site.Owner), [Call(nameof(SourceMarks.Completed))]);
        else if (marked.Contains(callee))
            Surround(site, [.. Line(nameof(SourceMarks.Calls), site, callee), .. before], after);
        else
            Surround(site, before, after);
    }

    private bool CallsOtherClass(Site site)
    {
        if (site.Instruction.Operand is not MethodReference method || !ReturnWeaver.IsTask(method.ReturnType))
            return false;
        bool isOwn = method.DeclaringType.Scope == _module;
        return isOwn ? ClassOf(method.DeclaringType) != ClassOf(site.Body.Method.DeclaringType) : AsksContract(site);
    }

    // The compiler puts async methods and lambdas into nested types.
    private static string ClassOf(TypeReference type) => type.GetElementType().FullName.Split('/')[0];

    private (Instruction[] Before, Instruction[] After) ClassCallMarks(Site site)
    {
        var method = (MethodReference)site.Instruction.Operand;
        var arguments = AsksContract(site) ? PlainArguments.Load(site.Body, method) : [Instruction.Create(OpCodes.Ldnull)];
        return ([.. arguments, .. Line(nameof(SourceMarks.BeginsCall), site, method.Name)], [Call(nameof(SourceMarks.EndsCall))]);
    }

    private static void Surround(Site site, Instruction[] before, Instruction[] after)
    {
        site.Body.InsertAfter(site.Instruction, after);
        if (before.Length > 0)
            site.Body.InsertBefore(site.Instruction, before);
    }

    // A static constructor runs once in a process, so only the first trial would know its lines.
    private static IEnumerable<Site> SitesOf(MethodDefinition method)
    {
        if (!method.HasBody || !method.DebugInformation.HasSequencePoints || method is { IsConstructor: true, IsStatic: true })
            yield break;
        var points = method.DebugInformation.SequencePoints;
        string owner = NameOf(method.DebugInformation.StateMachineKickOffMethod ?? method);
        SequencePoint? point = null;
        int next = 0;
        foreach (var instruction in method.Body.Instructions)
        {
            for (; next < points.Count && points[next].Offset <= instruction.Offset; next++)
                point = points[next].IsHidden ? point : points[next];
            if (point is not null && instruction.OpCode.Code is Code.Call or Code.Callvirt or Code.Newobj or Code.Ldsfld)
                yield return new Site(method.Body, instruction, point, owner);
        }
    }

    private bool Acts(Site site) => site.Instruction.Operand is MethodReference method && method.DeclaringType.FullName switch
    {
        "System.Console" or "System.IO.TextWriter" => method.Name is "Write" or "WriteLine",
        "System.TimeProvider" => method.Name is nameof(TimeProvider.CreateTimer),
        "System.Threading.ITimer" => method.Name is nameof(ITimer.Change),
        "System.IDisposable" => IsAfterTimerField(site.Instruction),
        var type when type == typeof(INode).FullName => method.Name is nameof(INode.Log) or nameof(INode.Handle),
        var type when Acting.Contains(type) =>
            !method.Name.StartsWith("get_", StringComparison.Ordinal) && method.Name != nameof(IPersister.Load),
        // A protocol's upcall is a delegate.
        var type when type.StartsWith("System.Action", StringComparison.Ordinal) => method.Name == nameof(Action.Invoke),
        _ => IsCallback(site, method),
    };

    // A call of Dispose doesn't say what it is for. With '?.', a few instructions lie between the field and the call.
    private static bool IsAfterTimerField(Instruction call)
    {
        var earlier = call.Previous;
        while (earlier?.OpCode.Code is Code.Dup or Code.Pop or Code.Br or Code.Br_S or Code.Brtrue or Code.Brtrue_S or Code.Ret)
            earlier = earlier.Previous;
        return earlier?.Operand is FieldReference { FieldType.FullName: "System.Threading.ITimer" };
    }

    // Calls of a lab's contract that return nothing may be effects.
    private bool IsCallback(Site site, MethodReference method) =>
        site.Instruction.OpCode.Code == Code.Callvirt && method.ReturnType.MetadataType == MetadataType.Void
        && method.DeclaringType.Scope != _module && EntryWeaver.IsOfContract(method.DeclaringType);

    // The suite may act on behalf of such a call, and its answer may be an event.
    private bool AsksContract(Site site) => site.Instruction is { OpCode.Code: Code.Callvirt, Operand: MethodReference method }
        && method.DeclaringType.Scope != _module && EntryWeaver.IsOfContract(method.DeclaringType)
        && !method.Name.StartsWith("get_", StringComparison.Ordinal) && method.DeclaringType.Resolve() is { IsInterface: true };

    private Instruction[] Asked(Site site)
    {
        var method = (MethodReference)site.Instruction.Operand;
        var task = ReturnWeaver.IsTask(method.ReturnType) ? Dup() : Instruction.Create(OpCodes.Ldnull);
        return [task, .. Line(nameof(SourceMarks.Asked), site, method.Name)];
    }

    private static bool Completes(Site site) =>
        site.Instruction.Operand is MethodReference { Name: "SetResult" or "TrySetResult", DeclaringType.Namespace: Tasks };

    private bool MakesReply(Site site) => site.Instruction.Operand switch
    {
        MethodReference method =>
            (site.Instruction.OpCode.Code == Code.Newobj || method.Name == "<Clone>$") && IsReply(method.DeclaringType),
        FieldReference field => !field.FieldType.IsArray && IsReply(field.FieldType),
        _ => false,
    };

    private bool IsReply(TypeReference type) => _replies.Contains(type.GetElementType().FullName);

    // A state machine's answer travels as bytes, but is made like a reply.
    private static bool Serializes(MethodReference method) => ReturnWeaver.IsBytes(method.ReturnType)
        || method.ReturnType.FullName == "System.Byte[]" || method.Name.StartsWith("Serialize", StringComparison.Ordinal);

    private static bool IsHandle(MethodReference method) =>
        method.Name == nameof(INode.Handle) && method.DeclaringType.FullName == typeof(INode).FullName;

    private static string CalleeOf(Site site) => site.Instruction.Operand is MethodReference method ? NameOf(method) : "";

    private static string NameOf(MethodReference method) =>
        $"{method.DeclaringType.GetElementType().FullName}.{method.Name}/{method.Parameters.Count}";

    private Instruction[] Line(string mark, Site site, string? method = null) =>
    [
        Instruction.Create(OpCodes.Ldstr, site.Point.Document.Url),
        Instruction.Create(OpCodes.Ldc_I4, site.Point.StartLine),
        .. method is null ? Array.Empty<Instruction>() : [Instruction.Create(OpCodes.Ldstr, method)],
        Call(mark),
    ];

    /// <summary>Returns the marks before and after an instruction at which code waits or continues, or that makes a thing for which it
    /// waits; none for any other instruction.</summary>
    private (Instruction[] Before, Instruction[] After) WaitMarks(Site site, Site? previous)
    {
        if (site.Instruction.Operand is not MethodReference method)
            return ([], []);
        // A constrained call has an address on the stack instead of the task.
        bool isPlain = site.Instruction.Previous?.OpCode.OpCodeType != OpCodeType.Prefix;
        var type = method.DeclaringType.GetElementType();
        return (type.Namespace, type.Name.Split('`')[0], method.Name) switch
        {
            (Tasks, nameof(Task), nameof(Task.GetAwaiter)) when isPlain => ([Dup(), .. Line(nameof(SourceMarks.Awaits), site)], []),
            (Tasks, nameof(ValueTask), nameof(Task.GetAwaiter)) when Uses(previous, "ChannelReader`1") =>
                (Line(nameof(SourceMarks.AwaitsChannel), site), []),
            (Tasks, nameof(ValueTask), nameof(Task.GetAwaiter)) when Uses(previous, "ChannelWriter`1") =>
                (Line(nameof(SourceMarks.AwaitsRoom), site), []),
            (Tasks, nameof(ValueTask), nameof(Task.GetAwaiter)) when UsesPeriodicTimer(previous) =>
                (Line(nameof(SourceMarks.AwaitsTick), site), []),
            (Tasks, nameof(Task), nameof(Task.Delay)) => ([], [Dup(), Call(nameof(SourceMarks.Delays))]),
            (Channels, "ChannelReader", "ReadAsync") when isPlain => (Reads(site, method), []),
            (Channels, "ChannelWriter", "TryWrite") when !IsSignal(method) => ([], [Dup(), .. Line(nameof(SourceMarks.Wrote), site)]),
            ("System.Runtime.CompilerServices", "TaskAwaiter" or "ValueTaskAwaiter", "GetResult") =>
                (Line(nameof(SourceMarks.Resumes), site), []),
            (Tasks, nameof(Task), nameof(Task.WhenAll) or nameof(Task.WhenAny)) => ([], Combines(method.Name == nameof(Task.WhenAll))),
            (Tasks, nameof(TaskCompletionSource), "get_Task") => ([], [Dup(), .. Line(nameof(SourceMarks.Promises), site)]),
            (_, _, nameof(AsyncLock.EnterAsync)) when isPlain && type.FullName == typeof(AsyncLock).FullName =>
                ([Dup()], Line(nameof(SourceMarks.Enters), site)),
            _ => ([], []),
        };
    }

    private static Instruction Dup() => Instruction.Create(OpCodes.Dup);

    private static bool Uses(Site? site, string channelEnd) =>
        site?.Instruction.Operand is MethodReference { DeclaringType: { Namespace: Channels } type } && type.Name == channelEnd;

    private static bool UsesPeriodicTimer(Site? site) =>
        site?.Instruction.Operand is MethodReference { DeclaringType.FullName: "System.Threading.PeriodicTimer" };

    // A channel of Booleans or numbers usually only wakes a loop, and is meant to refuse a second signal.
    private static bool IsSignal(MethodReference write) =>
        write.DeclaringType is GenericInstanceType { GenericArguments: [{ IsPrimitive: true }] };

    // The reader lies below the cancellation token on the stack.
    private Instruction[] Reads(Site site, MethodReference read)
    {
        var token = site.Body.AddVariable(read.Parameters[0].ParameterType);
        var mark = Line(nameof(SourceMarks.Reads), site);
        return [Instruction.Create(OpCodes.Stloc, token), Dup(), .. mark, Instruction.Create(OpCodes.Ldloc, token)];
    }

    private Instruction[] Combines(bool isAll) =>
    [
        Dup(),
        Instruction.Create(OpCodes.Ldc_I4, isAll ? 1 : 0),
        Call(nameof(SourceMarks.Combines)),
    ];

    private Instruction Call(string mark) => Instruction.Create(OpCodes.Call, _module.ImportMethod(typeof(SourceMarks), mark));

    /// <summary>An instruction that may be marked.</summary>
    /// <param name="Body">The body that contains it.</param>
    /// <param name="Instruction">The instruction.</param>
    /// <param name="Point">Its line.</param>
    /// <param name="Owner">The name of the method in the source, also if the compiler has made a state machine of it.</param>
    private sealed record Site(MethodBody Body, Instruction Instruction, SequencePoint Point, string Owner);
}
