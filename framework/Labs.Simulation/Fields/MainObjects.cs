namespace Labs.Simulation;

/// <summary>The student's objects at which the reading of an incarnation's fields begins.</summary>
/// <remarks>They are the objects that the suite has created or was given, and all others that implement a lab's contract.</remarks>
internal sealed class MainObjects(TypeLayouts layouts)
{
    private const int WrappersMax = 4;

    private readonly List<object> _given = [];
    private readonly List<object> _all = [];

    /// <summary>The objects of the current reading. The list grows while they are read.</summary>
    public IReadOnlyList<object> All => _all;

    /// <summary>Whether there are more objects than the limit allows.</summary>
    public bool IsCut { get; private set; }

    /// <summary>Forgets the objects that the last reading found in fields, because the code may have replaced them.</summary>
    public void BeginReading()
    {
        _all.Clear();
        _all.AddRange(_given);
    }

    public bool Contains(object value) => Has(_all, value);

    /// <summary>Adds an object to the current reading.</summary>
    public void AddFound(object value) => AddTo(_all, value);

    /// <summary>Adds an object of the student for good. For a delegate or a wrapper, it adds the student's objects behind it.</summary>
    public void AddGiven(object? value) => AddGiven(value, WrappersMax);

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
        else if (layouts.Of(value).IsOwn)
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

    // A wrapper knows what it wraps only by an interface or a delegate. Its other fields lead to the cluster, and so to other nodes.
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

    private static bool CanWrap(Type type) => !TypeLayout.IsOfBaseLibrary(type) && type.Assembly != typeof(World).Assembly;

    private void AddTo(List<object> objects, object value)
    {
        if (Has(objects, value))
            return;
        if (objects.Count < FieldLimits.Objects)
            objects.Add(value);
        else
            IsCut = true;
    }
}
