namespace Labs.Simulation;

/// <summary>Tracks a node's <i>main objects</i>: the student's objects from which each snapshot of the node's fields starts, when the
/// fields are recorded for a failure report.</summary>
/// <remarks>
/// <para><i>Given</i> objects stay until the node crashes. They are those that the test suite has created or received, such as the server
/// or the target of a request handler. An object behind a <i>wrapper</i>, an object of the suite that holds it, also counts as
/// given.</para>
/// <para><i>Found</i> objects last for one snapshot. They are discovered in the fields of other main objects, for example because they
/// implement one of the lab's interfaces.</para>
/// <para>Objects must be compared by reference, because calling a student's <c>Equals</c> could change the run.</para>
/// </remarks>
internal sealed class MainObjects(TypeLayouts layouts)
{
    // How many nested wrappers are searched for a student's object. This also ends the search if wrappers form a cycle.
    private const int WrapperDepthMax = 4;

    private readonly List<object> _given = [];
    private readonly List<object> _all = [];

    /// <summary>The given and found objects of the current snapshot. The list grows while the snapshot is taken.</summary>
    public IReadOnlyList<object> All => _all;

    /// <summary>Whether an object has ever been left out because of <see cref="FieldLimits.Objects"/>.</summary>
    public bool IsTruncated { get; private set; }

    /// <summary>Begins a snapshot by forgetting the found objects, because the code may have replaced them since the last
    /// snapshot.</summary>
    public void BeginReading()
    {
        _all.Clear();
        _all.AddRange(_given);
    }

    public bool Contains(object value) => Has(_all, value);

    /// <summary>Adds an object for the current snapshot only.</summary>
    public void AddFound(object value) => AddTo(_all, value);

    /// <summary>Adds a student's object permanently. For a delegate, or an object of the suite that wraps others, it adds the student's
    /// objects behind it.</summary>
    public void AddGiven(object? value) => AddGiven(value, WrapperDepthMax);

    private static bool Has(List<object> objects, object value)
    {
        // List.Contains would call the object's Equals.
        foreach (object known in objects)
        {
            if (ReferenceEquals(known, value))
                return true;
        }

        return false;
    }

    private void AddGiven(object? value, int wrappersLeft)
    {
        if (value is null or ValueType)
            return;
        if (value is Delegate callback)
        {
            foreach (var single in Delegate.EnumerateInvocationList(callback))
                AddGiven(single.Target, wrappersLeft);
        }
        else if (layouts.Of(value).IsFromSubmission)
        {
            AddTo(_given, value);
            AddTo(_all, value);
        }
        else if (wrappersLeft > 0)
        {
            foreach (object? wrapped in WrappedBy(value))
                AddGiven(wrapped, wrappersLeft - 1);
        }
    }

    // Lists the values of a wrapper's interface and delegate fields, which are its only ways to refer to a student's object. Other fields
    // must not be followed, because they lead to the whole simulated cluster, and from there to the objects of other nodes.
    private static IEnumerable<object?> WrappedBy(object wrapper)
    {
        for (var type = wrapper.GetType(); CanWrap(type); type = type.BaseType!)
        {
            foreach (var field in InstanceField.Of(type))
            {
                if (field.Type.IsInterface || field.Type.IsAssignableTo(typeof(Delegate)))
                    yield return field.Read(wrapper);
            }
        }
    }

    // Classes of .NET and of the simulator (the assembly of World) are not searched. This also ends the walk up to System.Object.
    private static bool CanWrap(Type type) => !TypeLayout.IsOfBaseLibrary(type) && type.Assembly != typeof(World).Assembly;

    private void AddTo(List<object> objects, object value)
    {
        if (Has(objects, value))
            return;
        if (objects.Count < FieldLimits.Objects)
            objects.Add(value);
        else
            IsTruncated = true;
    }
}
