using System.Reflection;

namespace Labs.Simulation;

/// <summary>A proxy around an object of the test suite that a student's code calls, such as the host to which Raft applies
/// commands.</summary>
/// <remarks>
/// <para>The proxy makes each call an <i>effect</i> of the calling node, like a send or a save: the call appears in the trace, and a
/// scenario can crash the node just before or after it. The suite gets copies of the arguments, and its exceptions never reach the
/// student's code.</para>
/// <para>A crash throws no exception, so the crashed node's code may run on for a moment. Its calls are then dropped, and a dropped call
/// has no result to return. So all methods of the interface must return void.</para>
/// </remarks>
#pragma warning disable CA1852, MA0053 // DispatchProxy derives from it.
internal class EffectProxy<TContract> : DispatchProxy
    where TContract : class
#pragma warning restore CA1852, MA0053
{
    // GetMethods on an interface leaves out the methods that it inherits, so the base interfaces are listed, too.
    private static readonly MethodInfo[] Methods =
        [.. typeof(TContract).GetInterfaces().Prepend(typeof(TContract)).SelectMany(contract => contract.GetMethods())];

    // For each method, one function per parameter that makes a deep copy of the argument.
    private static readonly Dictionary<MethodInfo, Func<object?, object?>[]> Copiers = Methods
        .ToDictionary(m => m, m => m.GetParameters().Select(p => DeepCopy.CopierFor(p.ParameterType)).ToArray());

    private static readonly MethodInfo? NonVoidMethod = Methods.FirstOrDefault(m => m.ReturnType != typeof(void));

    // DispatchProxy needs a parameterless constructor, so Wrap sets these fields.
    private Incarnation _owner = null!;
    private TContract _target = null!;
    private Func<string, IReadOnlyList<string>, string>? _describe;

    /// <summary>Returns the proxy that the student's code gets in place of the suite's object, <paramref name="target"/>.</summary>
    /// <param name="owner">The life of the node, from a start to the next crash, that makes the calls.</param>
    /// <param name="describe">Words a call for the trace; null for the method's name and arguments.</param>
    public static TContract Wrap(Incarnation owner, TContract target, Func<string, IReadOnlyList<string>, string>? describe)
    {
        if (NonVoidMethod is not null)
            throw new SetupException($"{typeof(TContract).Name}.{NonVoidMethod.Name} returns a value, but an effect must return void.");
        var proxy = Create<TContract, EffectProxy<TContract>>();
        var effects = (EffectProxy<TContract>)(object)proxy;
        (effects._owner, effects._target, effects._describe) = (owner, target, describe);
        return proxy;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        var copiers = Copiers[targetMethod!];
        var copies = new object?[copiers.Length];
        for (var i = 0; i < copies.Length; i++)
            copies[i] = copiers[i](args![i]);
        // BeginEffect and EndEffect are where a planned crash happens. BeginEffect returns false if the node has crashed, now or earlier.
        if (!_owner.BeginEffect(EffectKind.Callback))
            return null;
        var trace = _owner.Kernel.Trace;
        // The hash identifies the run, and old seeds must keep their hashes, so don't change what is added here.
        trace.AddToHash(HashedAction.Callback, _owner.Node.Index, BoxedValues.Hash(copies));
        // A traced run records events for a report, each with the earlier event that caused it. While the suite's method runs, the call's
        // own event is the cause of whatever that method records.
        int outerCause = trace.Causes.Current;
        if (_owner.Kernel.IsTraced)
        {
            string text = _describe?.Invoke(targetMethod!.Name, Array.ConvertAll(copies, copy => BoxedValues.Describe([copy])))
                ?? $"{targetMethod!.Name}({BoxedValues.Describe(copies)})";
            // The student's source line that made the call.
            var origin = _owner.Kernel.LineRecorders?.Sources.TakeEffectOrigin();
            trace.Causes.Current = _owner.Record(EventKind.Call, text, origin, static call => call with { Value = call.Text });
            _owner.Kernel.FieldRecorder?.AddSuiteCall(trace.Causes.Current);
        }

        // SuiteCode.Run doesn't throw. An exception from the suite's method, such as a failed check, ends the run instead.
        _owner.Node.World.SuiteCode.Run(
            () => targetMethod!.Invoke(_target, BindingFlags.DoNotWrapExceptions, binder: null, copies, culture: null));
        trace.Causes.Current = outerCause;
        // The suite may next pass the call on to a student's method of the same name, which would normally be recorded as an event too.
        // ExpectInternalCall suppresses that second event.
        _owner.Kernel.LineRecorders?.Entries.ExpectInternalCall(targetMethod!.Name);
        _owner.EndEffect(EffectKind.Callback);
        return null;
    }
}
