using Labs.Framework;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Testing;

/// <summary>Tells what an instruction of a submission does, so that <see cref="SourceMarkWeaver"/> can choose its marks.</summary>
internal sealed class SiteClassifier(ModuleDefinition module, MarkSite[] sites)
{
    private static readonly string[] ActingInterfaces =
        [typeof(IPeer).FullName!, typeof(IFifoLinks).FullName!, typeof(IPersister).FullName!, typeof(ISharedFolder).FullName!];

    private readonly HashSet<string> _replyTypes = ReplyTypesIn(module, sites);

    /// <summary>Returns the first effect that fits. So a contract's method that returns nothing acts, and doesn't ask.</summary>
    public SiteEffect EffectOf(MarkSite site)
    {
        if (MakesReply(site))
            return SiteEffect.MakesReply;
        if (Acts(site))
            return SiteEffect.Acts;
        if (AsksContract(site))
            return SiteEffect.AsksContract;
        return CompletesTask(site) ? SiteEffect.CompletesTask : SiteEffect.None;
    }

    /// <summary>Whether the site gets a task from another class of this assembly, or from an interface of a contract.</summary>
    public bool GetsTaskFromOtherClass(MarkSite site)
    {
        if (site.Instruction.Operand is not MethodReference method || !ReturnWeaver.IsTask(method.ReturnType))
            return false;
        bool isOwn = method.DeclaringType.Scope == module;
        return isOwn ? ClassOf(method.DeclaringType) != ClassOf(site.Body.Method.DeclaringType) : AsksContract(site);
    }

    // The compiler puts async methods and lambdas into nested types.
    private static string ClassOf(TypeReference type) => type.GetElementType().FullName.Split('/')[0];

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
        && method.DeclaringType.Scope != module && EntryWeaver.IsOfContract(method.DeclaringType);

    // The suite may act on behalf of such a call, and its answer may be an event.
    public bool AsksContract(MarkSite site) => site.Instruction is { OpCode.Code: Code.Callvirt, Operand: MethodReference method }
        && method.DeclaringType.Scope != module && EntryWeaver.IsOfContract(method.DeclaringType)
        && !method.Name.StartsWith("get_", StringComparison.Ordinal) && method.DeclaringType.Resolve() is { IsInterface: true };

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
}

/// <summary>What a site does that a trace shows.</summary>
internal enum SiteEffect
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
