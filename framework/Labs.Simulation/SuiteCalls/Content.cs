using System.Collections.Concurrent;
using System.Reflection;
using System.Text;
using Labs.Wire;

namespace Labs.Simulation;

/// <summary>Hashes and describes arguments whose types are known only at runtime.</summary>
internal abstract class Content
{
    private static readonly ConcurrentDictionary<Type, Content> Known = new();

    public static ulong Hash(IEnumerable<object?> values) => values.Aggregate(
        0UL, (hash, value) => MessageCodec.Hash(value is null ? [] : For(value.GetType()).Encode(value), hash));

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

    private static Content For(Type type) =>
        Known.GetOrAdd(type, static type => (Content)typeof(Typed<>).MakeGenericType(type).GetConstructor([])!.Invoke(
            BindingFlags.DoNotWrapExceptions, binder: null, parameters: null, culture: null));

    private sealed class Typed<T> : Content
    {
        private readonly Shape<T> _shape = Shape.OfPart<T>();

        protected override byte[] Encode(object value) => MessageCodec.EncodePart((T)value);

        protected override void Describe(object value, StringBuilder text) => _shape.Describe((T)value, text);
    }
}
