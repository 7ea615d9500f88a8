using System.Collections.Concurrent;
using System.Reflection;
using System.Text;
using Labs.Wire;

namespace Labs.Simulation;

/// <summary>Hashes and describes values whose types are known only at run time, such as the arguments of a callback, for a run's
/// trace.</summary>
/// <remarks>It uses the serializer for messages, so a hash depends only on a value's content, and each value must be of a type that a
/// message can contain. That serializer is generic, but the values arrive as <c>object</c>. So each type gets a cached instance of
/// <see cref="Typed{T}"/>, which casts the value and calls the serializer.</remarks>
internal abstract class BoxedValues
{
    private static readonly ConcurrentDictionary<Type, BoxedValues> InstancesByType = new();

    /// <summary>Hashes the serialized values in order. Null counts as no bytes.</summary>
    /// <remarks>The result enters the hash that identifies a run. Old seeds must keep their hashes, so don't change the formula.</remarks>
    public static ulong Hash(IEnumerable<object?> values) => values.Aggregate(
        0UL, (hash, value) => MessageCodec.Hash(value is null ? [] : For(value.GetType()).Encode(value), hash));

    /// <summary>Formats the values like an argument list, separated by commas. Long values are shortened.</summary>
    public static string Describe(IEnumerable<object?> values)
    {
        var text = new StringBuilder();
        foreach (var value in values)
        {
            if (text.Length > 0)
                text.Append(", ");
            if (value is null)
                text.Append("null");
            else
                For(value.GetType()).Describe(value, text);
        }

        return text.ToString();
    }

    protected abstract byte[] Encode(object value);

    protected abstract void Describe(object value, StringBuilder text);

    // Typed's constructor throws a MessageException if the type can't be serialized. DoNotWrapExceptions passes that exception on as it is.
    private static BoxedValues For(Type type) =>
        InstancesByType.GetOrAdd(type, static type => (BoxedValues)typeof(Typed<>).MakeGenericType(type).GetConstructor([])!.Invoke(
            BindingFlags.DoNotWrapExceptions, binder: null, parameters: null, culture: null));

    private sealed class Typed<T> : BoxedValues
    {
        // A shape is the serializer for one type. The methods for a "part" accept not only whole messages, but also numbers, lists and all
        // else that a message can contain.
        private readonly Shape<T> _shape = Shape.OfPart<T>();

        protected override byte[] Encode(object value) => MessageCodec.EncodePart((T)value);

        protected override void Describe(object value, StringBuilder text) => _shape.Describe((T)value, text);
    }
}
