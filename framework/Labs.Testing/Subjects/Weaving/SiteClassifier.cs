using Labs.Framework;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Testing;

/// <summary>Decides which instructions of a student's code cause something that a trace shows, such as a message or a save.</summary>
/// <remarks>
/// <para>A trace names the source line behind each event, but making every call report its line would be wasteful. So this class examines
/// each call, <c>new</c> and read of a static field (a <i>site</i>), and <see cref="SourceMarkWeaver"/> instruments it accordingly:</para>
/// <code>
/// Site                      Effect         The line is reported
/// node.Log(text)            Acts           before the call, for the event that follows
/// store.GetAsync(key)       AsksContract   before the call, and again afterwards for its result
/// source.SetResult(value)   CompletesTask  around the call, for the task that finishes
/// new VoteReply(term)       MakesReply     with the object, because a reply is sent only after its handler has returned
/// list.Add(item)            None
/// </code>
/// <para>Here, <c>store</c> is a <i>contract</i>: a type from a lab's API assembly, through which the submission talks to the tests or to
/// another lab's solution.</para>
/// <para>The rules are heuristics over names and types. They only decide which lines a report can show, and never change a run. If an event
/// lacks its line, add its call to <see cref="CausesEvent"/>, and run <c>SourceLineTests</c>.</para>
/// </remarks>
/// <param name="sites">All sites of the module, before any instrumentation. They reveal which types are used as replies.</param>
internal sealed class SiteClassifier(ModuleDefinition module, MarkSite[] sites)
{
    // The simulator's network (IPeer, IFifoLinks) and storage (IPersister, ISharedFolder).
    private static readonly string[] InterfacesWithEffects =
        [typeof(IPeer).FullName!, typeof(IFifoLinks).FullName!, typeof(IPersister).FullName!, typeof(ISharedFolder).FullName!];

    private readonly HashSet<string> _replyTypes = ReplyTypesIn(module, sites);

    /// <summary>Returns the first effect that matches. The order matters: a call of a contract's void method matches both
    /// <see cref="SiteEffect.Acts"/> and <see cref="SiteEffect.AsksContract"/>, and counts as the former.</summary>
    public SiteEffect EffectOf(MarkSite site)
    {
        if (MakesReply(site))
            return SiteEffect.MakesReply;
        if (CausesEvent(site))
            return SiteEffect.Acts;
        if (CallsContractMethod(site))
            return SiteEffect.AsksContract;
        return CompletesTask(site) ? SiteEffect.CompletesTask : SiteEffect.None;
    }

    /// <summary>Whether the site gets a task from another class of this assembly, or from an interface of a contract.</summary>
    /// <remarks>Such a callee, for example a helper that retries requests, may send a request after an await. The caller is no longer on
    /// the stack by then, so the weaver records the calling line in advance. This is independent of the site's effect.</remarks>
    public bool GetsTaskFromOtherClass(MarkSite site)
    {
        if (site.Instruction.Operand is not MethodReference method || !ReturnWeaver.IsTask(method.ReturnType))
            return false;
        bool isOwn = method.DeclaringType.Scope == module;
        return isOwn
            ? OutermostClassOf(method.DeclaringType) != OutermostClassOf(site.Body.Method.DeclaringType)
            : CallsContractMethod(site);
    }

    // The compiler moves async methods and lambdas into nested types, which Cecil names like "Raft/<Start>d__7". They count as the outer
    // class.
    private static string OutermostClassOf(TypeReference type) => type.GetElementType().FullName.Split('/')[0];

    private bool CausesEvent(MarkSite site) => site.Instruction.Operand is MethodReference method && method.DeclaringType.FullName switch
    {
        "System.Console" or "System.IO.TextWriter" => method.Name is "Write" or "WriteLine",
        "System.TimeProvider" => method.Name is nameof(TimeProvider.CreateTimer),
        "System.Threading.ITimer" => method.Name is nameof(ITimer.Change),
        "System.IDisposable" => IsCalledOnTimerField(site.Instruction),
        var type when type == typeof(INode).FullName => method.Name is nameof(INode.Log) or nameof(INode.Handle),
        var type when InterfacesWithEffects.Contains(type) =>
            !method.Name.StartsWith("get_", StringComparison.Ordinal) && method.Name != nameof(IPersister.Load),
        // In some labs, a server reports to its application, for example a delivery, by invoking an Action.
        var type when type.StartsWith("System.Action", StringComparison.Ordinal) => method.Name == nameof(Action.Invoke),
        _ => SendsCommandToContract(site, method),
    };

    // Only disposing of a timer is an effect, but the call names just IDisposable. So check whether the receiver was loaded from a timer
    // field. In '_timer?.Dispose()', the code for null lies between the load and the call, and is skipped. That code ends with a branch, or
    // with 'ret' if the method has nothing left to do.
    private static bool IsCalledOnTimerField(Instruction call)
    {
        var earlier = call.Previous;
        while (earlier?.OpCode.Code is Code.Dup or Code.Pop or Code.Br or Code.Br_S or Code.Brtrue or Code.Brtrue_S or Code.Ret)
            earlier = earlier.Previous;
        return earlier?.Operand is FieldReference { FieldType.FullName: "System.Threading.ITimer" };
    }

    // A void method can only be called for its effect. Unlike CallsContractMethod, this also accepts a contract's classes.
    private bool SendsCommandToContract(MarkSite site, MethodReference method) =>
        site.Instruction.OpCode.Code == Code.Callvirt && method.ReturnType.MetadataType == MetadataType.Void
        && method.DeclaringType.Scope != module && EntryWeaver.IsContractType(method.DeclaringType);

    /// <summary>Whether the site calls a method, other than a getter, through one of a contract's interfaces.</summary>
    /// <remarks>The tests may implement that method, and may then send requests on the caller's behalf. The method's result may appear in
    /// the trace too.</remarks>
    public bool CallsContractMethod(MarkSite site) => site.Instruction is { OpCode.Code: Code.Callvirt, Operand: MethodReference method }
        && method.DeclaringType.Scope != module && EntryWeaver.IsContractType(method.DeclaringType)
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

    /// <summary>Whether a type is that of a reply, or one of the kinds that are derived from it.</summary>
    public bool IsReply(TypeReference type) => _replyTypes.Contains(type.GetElementType().FullName)
        || (type.GetElementType() is TypeDefinition { BaseType: { MetadataType: not MetadataType.Object } parent } && IsReply(parent));

    // A replicated state machine, such as a store on top of Raft, returns each command's result as bytes. So an object that is serialized
    // is treated as a reply too.
    private static bool Serializes(MethodReference method) => ReturnWeaver.IsBytes(method.ReturnType)
        || method.ReturnType.FullName == "System.Byte[]" || method.Name.StartsWith("Serialize", StringComparison.Ordinal);

    private static bool RegistersHandler(MethodReference method) =>
        method.Name == nameof(INode.Handle) && method.DeclaringType.FullName == typeof(INode).FullName;

    // A reply type is the T in one of these:
    // - node.Handle<TRequest, T>(handler), which registers a request handler.
    // - IRequest<T>, which a request's type implements.
    // - A call such as Serialize<T>, if T is declared in this module (a TypeDefinition).
    // Structs are left out, because the line that creates a reply is remembered by the object's identity.
    private static HashSet<string> ReplyTypesIn(ModuleDefinition module, MarkSite[] sites)
    {
        var genericCalls = sites.Select(site => site.Instruction.Operand).OfType<GenericInstanceMethod>().ToList();
        var handled = genericCalls.Where(RegistersHandler).Select(handle => handle.GenericArguments[1]);
        var serialized = genericCalls.Where(Serializes).Select(call => call.GenericArguments[0]).Where(type => type is TypeDefinition);
        var requested = module.GetTypes().SelectMany(type => type.Interfaces).Select(implemented => implemented.InterfaceType)
            .OfType<GenericInstanceType>().Where(type => type.ElementType.FullName == typeof(IRequest<>).FullName)
            .Select(request => request.GenericArguments[0]);
        var classes = handled.Concat(serialized).Concat(requested).Where(type => !type.IsGenericParameter && !type.IsValueType);
        return [.. classes.Select(type => type.GetElementType().FullName)];
    }
}

/// <summary>The kinds of effect for which a trace shows the responsible source line.</summary>
internal enum SiteEffect
{
    None,

    /// <summary>The site creates a reply, as in <c>new VoteReply(term)</c>.</summary>
    MakesReply,

    /// <summary>The site sends, saves, prints, sets a timer or calls back, as in <c>node.Log(text)</c>.</summary>
    Acts,

    /// <summary>The site calls one of a lab's interfaces for a result, which comes from the tests or from another lab's solution.</summary>
    AsksContract,

    /// <summary>The site completes a task, as in <c>source.SetResult(value)</c>.</summary>
    CompletesTask,
}
