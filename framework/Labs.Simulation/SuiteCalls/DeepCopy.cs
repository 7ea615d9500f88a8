using System.Reflection;
using Labs.Wire;

namespace Labs.Simulation;

/// <summary>Makes deep copies of the values that a student's code hands to the test suite, so that the two share no mutable
/// objects.</summary>
/// <remarks>Otherwise, either side could later change a value that the other has already seen. Simple immutable values pass as they are,
/// and byte buffers are cloned. Any other class is serialized and deserialized like a message, and other structs are not supported. The
/// declared type decides which way is used, not the value's run-time type.</remarks>
internal static class DeepCopy
{
    public static T Of<T>(T value) => ForType<T>.Instance(value);

    /// <summary>Returns a function that does what <see cref="Of{T}"/> does, for a type that is known only at run time.</summary>
    public static Func<object?, object?> CopierFor(Type type) => typeof(DeepCopy)
        .GetMethod(nameof(Untyped), BindingFlags.NonPublic | BindingFlags.Static)!
        .MakeGenericMethod(type)
        .CreateDelegate<Func<object?, object?>>();

    private static object? Untyped<T>(object? value) => Of((T)value!);

    // MessageCodec throws a MessageException if the type or the value could not be sent as a message.
    private static T ByCodec<T>(T value)
        where T : class => value is null ? null! : MessageCodec.Decode<T>(MessageCodec.Encode(value));

    // Caches one copying function for each type.
    private static class ForType<T>
    {
        public static readonly Func<T, T> Instance = CreateCopier();

        private static Func<T, T> CreateCopier()
        {
            var type = Nullable.GetUnderlyingType(typeof(T)) ?? typeof(T);
            if (type.IsPrimitive || type.IsEnum || type == typeof(string) || type == typeof(decimal) || type == typeof(TimeSpan))
                return static value => value;
            if (typeof(T) == typeof(byte[]))
                return static value => value is null ? value! : (T)((byte[])(object)value).Clone();
            if (typeof(T) == typeof(ReadOnlyMemory<byte>))
                return static value => (T)(object)new ReadOnlyMemory<byte>(((ReadOnlyMemory<byte>)(object)value!).ToArray());
            // Throw when a value is copied, and not here: this runs in a static initializer, whose exceptions the runtime would wrap.
            if (type.IsValueType)
                return _ => throw new SetupException($"{type.Name} is a struct, so a node can't pass it to the tester; use a sealed record.");
            // T is a class here, but the compiler can't know that. Reflection gets past the method's constraint.
            return typeof(DeepCopy).GetMethod(nameof(ByCodec), BindingFlags.NonPublic | BindingFlags.Static)!
                .MakeGenericMethod(type).CreateDelegate<Func<T, T>>();
        }
    }
}
