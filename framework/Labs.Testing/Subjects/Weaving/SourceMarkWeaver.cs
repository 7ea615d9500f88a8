using Labs.Framework;
using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Adds calls of <see cref="SourceMarks"/>, called <i>marks</i>, to a submission, so that its events know their lines.</summary>
/// <remarks>For example, <c>node.Log(text)</c> in line 40 gets <c>SourceMarks.Acts(file, 40, method)</c> just before the call. A site gets
/// marks if it has an <see cref="Effect"/>, calls a method that has one, or gets a task from another class. A site at which code waits gets
/// only those of <see cref="WaitMarks"/>.</remarks>
internal sealed class SourceMarkWeaver
{
    private static readonly string[] ActingInterfaces =
        [typeof(IPeer).FullName!, typeof(IFifoLinks).FullName!, typeof(IPersister).FullName!, typeof(ISharedFolder).FullName!];

    private readonly ModuleDefinition _module;
    private readonly HashSet<string> _replyTypes;

    // The methods that contain a site with an effect, named as in MarkSite.Owner. A method that only calls one of them is not listed.
    private readonly HashSet<string> _methodsWithEffects;

    private SourceMarkWeaver(ModuleDefinition module, MarkSite[] sites)
    {
        _module = module;
        _replyTypes = ReplyTypesIn(module, sites);
        _methodsWithEffects = [.. sites.Where(site => EffectOf(site) != Effect.None).Select(site => site.Owner)];
    }

    /// <summary>Marks the lines of a module that has symbols. No instruction may have been added yet, because lines are found by
    /// offset.</summary>
    public static void Weave(ModuleDefinition module)
    {
        MarkSite[] sites = [.. module.GetTypes().SelectMany(type => type.Methods).SelectMany(MarkSite.AllIn)];
        var weaver = new SourceMarkWeaver(module, sites);
        // A mark changes its instruction, so all waits are found first.
        var waits = sites.Select((site, i) => (site, Marks: WaitMarks.Around(site, i > 0 ? sites[i - 1] : null)))
            .Where(wait => wait.Marks is not ([], [])).ToDictionary();
        var candidates = sites.Where(site => weaver.IsNearEffect(site) || waits.ContainsKey(site) || weaver.GetsTaskFromOtherClass(site));
        foreach (var ofMethod in candidates.GroupBy(site => site.Body))
        {
            ofMethod.Key.SimplifyMacros();
            foreach (var site in ofMethod)
            {
                if (waits.TryGetValue(site, out var marks))
                    site.Surround(marks.Before, marks.After);
                else
                    weaver.Mark(site);
            }

            ofMethod.Key.OptimizeMacros();
        }
    }

    // A reply is a T in Handle<TRequest, T>, in IRequest<T>, or in a call such as Serialize<T>.
    private static HashSet<string> ReplyTypesIn(ModuleDefinition module, MarkSite[] sites)
    {
        var generics = sites.Select(site => site.Instruction.Operand).OfType<GenericInstanceMethod>().ToList();
        var handled = generics.Where(IsHandle).Select(handle => handle.GenericArguments[1]);
        var serialized = generics.Where(Serializes).Select(call => call.GenericArguments[0]).Where(type => type is TypeDefinition);
        var requested = module.GetTypes().SelectMany(type => type.Interfaces).Select(implemented => implemented.InterfaceType)
            .OfType<GenericInstanceType>().Where(type => type.ElementType.FullName == typeof(IRequest<>).FullName)
            .Select(request => request.GenericArguments[0]);
        var classes = handled.Concat(serialized).Concat(requested).Where(type => !type.IsGenericParameter && !type.IsValueType);
        return [.. classes.Select(type => type.GetElementType().FullName)];
    }

    // Whether the site is in a method that has an effect, or calls one. This is only a first filter: Mark may add nothing to such a site.
    private bool IsNearEffect(MarkSite site) => _methodsWithEffects.Contains(site.Owner) || _methodsWithEffects.Contains(site.Callee);

    // The first effect that fits counts. So a contract's method that returns nothing acts, and doesn't ask.
    private Effect EffectOf(MarkSite site)
    {
        if (MakesReply(site))
            return Effect.MakesReply;
        if (Acts(site))
            return Effect.Acts;
        if (AsksContract(site))
            return Effect.AsksContract;
        return CompletesTask(site) ? Effect.CompletesTask : Effect.None;
    }

    // Surround takes the code before and after the site. A call that gets a task from another class is enclosed by beginCall and endCall;
    // for other sites, these are empty.
    private void Mark(MarkSite site)
    {
        var (beginCall, endCall) = GetsTaskFromOtherClass(site) ? ClassCallMarks(site) : ([], []);
        switch (EffectOf(site))
        {
            case Effect.MakesReply:
                site.Surround([], [Dup(), .. site.CallWithLine(nameof(SourceMarks.Makes), site.Owner)]);
                break;
            case Effect.Acts:
                site.Surround(site.CallWithLine(nameof(SourceMarks.Acts), site.Owner), []);
                break;
            case Effect.AsksContract:
                site.Surround([.. site.CallWithLine(nameof(SourceMarks.Acts), site.Owner), .. beginCall], [.. endCall, .. AskedMark(site)]);
                break;
            case Effect.CompletesTask:
                site.Surround(site.CallWithLine(nameof(SourceMarks.Completes), site.Owner), [site.Call(nameof(SourceMarks.Completed))]);
                break;
            case Effect.None when _methodsWithEffects.Contains(site.Callee):
                site.Surround([.. site.CallWithLine(nameof(SourceMarks.Calls), site.Callee), .. beginCall], endCall);
                break;
            default:
                site.Surround(beginCall, endCall);
                break;
        }
    }

    // The other class is one of this assembly, or stands behind an interface of a contract.
    private bool GetsTaskFromOtherClass(MarkSite site)
    {
        if (site.Instruction.Operand is not MethodReference method || !ReturnWeaver.IsTask(method.ReturnType))
            return false;
        bool isOwn = method.DeclaringType.Scope == _module;
        return isOwn ? ClassOf(method.DeclaringType) != ClassOf(site.Body.Method.DeclaringType) : AsksContract(site);
    }

    // The compiler puts async methods and lambdas into nested types.
    private static string ClassOf(TypeReference type) => type.GetElementType().FullName.Split('/')[0];

    // In C#: SourceMarks.BeginsCall(arguments or null, file, line, name); the call; SourceMarks.EndsCall().
    private (Instruction[] Before, Instruction[] After) ClassCallMarks(MarkSite site)
    {
        var method = (MethodReference)site.Instruction.Operand;
        var arguments = AsksContract(site) ? PlainArguments.Load(site.Body, method) : [Instruction.Create(OpCodes.Ldnull)];
        var begin = site.CallWithLine(nameof(SourceMarks.BeginsCall), method.Name);
        return ([.. arguments, .. begin], [site.Call(nameof(SourceMarks.EndsCall))]);
    }

    private bool Acts(MarkSite site) => site.Instruction.Operand is MethodReference method && method.DeclaringType.FullName switch
    {
        "System.Console" or "System.IO.TextWriter" => method.Name is "Write" or "WriteLine",
        "System.TimeProvider" => method.Name is nameof(TimeProvider.CreateTimer),
        "System.Threading.ITimer" => method.Name is nameof(ITimer.Change),
        "System.IDisposable" => IsAfterTimerField(site.Instruction),
        var type when type == typeof(INode).FullName => method.Name is nameof(INode.Log) or nameof(INode.Handle),
        var type when ActingInterfaces.Contains(type) =>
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
    private bool IsCallback(MarkSite site, MethodReference method) =>
        site.Instruction.OpCode.Code == Code.Callvirt && method.ReturnType.MetadataType == MetadataType.Void
        && method.DeclaringType.Scope != _module && EntryWeaver.IsOfContract(method.DeclaringType);

    // The suite may act on behalf of such a call, and its answer may be an event.
    private bool AsksContract(MarkSite site) => site.Instruction is { OpCode.Code: Code.Callvirt, Operand: MethodReference method }
        && method.DeclaringType.Scope != _module && EntryWeaver.IsOfContract(method.DeclaringType)
        && !method.Name.StartsWith("get_", StringComparison.Ordinal) && method.DeclaringType.Resolve() is { IsInterface: true };

    // In C#: SourceMarks.Asked(the returned task or null, file, line, name).
    private static Instruction[] AskedMark(MarkSite site)
    {
        var method = (MethodReference)site.Instruction.Operand;
        var task = ReturnWeaver.IsTask(method.ReturnType) ? Dup() : Instruction.Create(OpCodes.Ldnull);
        return [task, .. site.CallWithLine(nameof(SourceMarks.Asked), method.Name)];
    }

    private static bool CompletesTask(MarkSite site) => site.Instruction.Operand
        is MethodReference { Name: "SetResult" or "TrySetResult", DeclaringType.Namespace: "System.Threading.Tasks" };

    // A reply comes from 'new', from 'with' (which calls <Clone>$), or from a static field.
    private bool MakesReply(MarkSite site) => site.Instruction.Operand switch
    {
        MethodReference method =>
            (site.Instruction.OpCode.Code == Code.Newobj || method.Name == "<Clone>$") && IsReply(method.DeclaringType),
        FieldReference field => !field.FieldType.IsArray && IsReply(field.FieldType),
        _ => false,
    };

    private bool IsReply(TypeReference type) => _replyTypes.Contains(type.GetElementType().FullName);

    // A state machine's answer travels as bytes, but is made like a reply.
    private static bool Serializes(MethodReference method) => ReturnWeaver.IsBytes(method.ReturnType)
        || method.ReturnType.FullName == "System.Byte[]" || method.Name.StartsWith("Serialize", StringComparison.Ordinal);

    private static bool IsHandle(MethodReference method) =>
        method.Name == nameof(INode.Handle) && method.DeclaringType.FullName == typeof(INode).FullName;

    private static Instruction Dup() => Instruction.Create(OpCodes.Dup);

    /// <summary>What a site does that a trace shows.</summary>
    private enum Effect
    {
        None,

        /// <summary>It makes a reply, as in <c>new VoteReply(term)</c>.</summary>
        MakesReply,

        /// <summary>It sends, saves, prints, sets a timer or calls back, as in <c>node.Log(text)</c>.</summary>
        Acts,

        /// <summary>It calls an interface of a lab's contract for a result, which the suite or a lower lab gives.</summary>
        AsksContract,

        /// <summary>It completes a task, as in <c>source.SetResult(value)</c>.</summary>
        CompletesTask,
    }
}
