using System.Reflection;

namespace Labs.Simulation;

/// <summary>A proxy that turns each call of an interface into an effect of a node.</summary>
#pragma warning disable CA1852, MA0053 // DispatchProxy derives from it.
internal class Effects<TContract> : DispatchProxy
    where TContract : class
#pragma warning restore CA1852, MA0053
{
    // The methods of an interface don't include those that it inherits.
    private static readonly MethodInfo[] Methods =
        [.. typeof(TContract).GetInterfaces().Prepend(typeof(TContract)).SelectMany(contract => contract.GetMethods())];

    private static readonly Dictionary<MethodInfo, Func<object?, object?>[]> Copiers = Methods
        .ToDictionary(m => m, m => m.GetParameters().Select(p => Copy.For(p.ParameterType)).ToArray());

    private static readonly MethodInfo? Returning = Methods.FirstOrDefault(m => m.ReturnType != typeof(void));

    private Incarnation _owner = null!;
    private TContract _target = null!;

    public static TContract Around(Incarnation owner, TContract target)
    {
        if (Returning is not null)
            throw new SetupException($"{typeof(TContract).Name}.{Returning.Name} returns a value, but an effect must return void.");
        var proxy = Create<TContract, Effects<TContract>>();
        var effects = (Effects<TContract>)(object)proxy;
        (effects._owner, effects._target) = (owner, target);
        return proxy;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        var copiers = Copiers[targetMethod!];
        var copies = new object?[copiers.Length];
        for (var i = 0; i < copies.Length; i++)
            copies[i] = copiers[i](args![i]);
        if (!_owner.BeginEffect(EffectKind.Callback))
            return null;
        var trace = _owner.Kernel.Trace;
        trace.AddToHash(HashedAction.Callback, _owner.Node.Index, Content.Hash(copies));
        int cause = trace.Causes.Current;
        if (_owner.Kernel.IsTraced)
        {
            string text = $"{targetMethod!.Name}({Content.Describe(copies)})";
            var origin = _owner.Kernel.Lines?.Sources.TakeActing();
            trace.Causes.Current = _owner.Record(EventKind.Call, text, origin, static call => call with { Value = call.Text });
        }

        _owner.Node.World.SuiteCode.Run(() => targetMethod!.Invoke(_target, BindingFlags.DoNotWrapExceptions, null, copies, null));
        trace.Causes.Current = cause;
        _owner.Kernel.Lines?.Entries.Announce(targetMethod!.Name);
        _owner.EndEffect(EffectKind.Callback);
        return null;
    }
}
