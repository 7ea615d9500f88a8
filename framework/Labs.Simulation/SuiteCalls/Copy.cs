using System.Reflection;
using Labs.Wire;

namespace Labs.Simulation;

/// <summary>Copies values that pass between a node and the tester, so that they share no objects.</summary>
internal static class Copy
{
    public static T Of<T>(T value) => ForType<T>.Instance(value);

    /// <summary>Returns a function that copies values of a type.</summary>
    public static Func<object?, object?> For(Type type) => typeof(Copy)
        .GetMethod(nameof(Untyped), BindingFlags.NonPublic | BindingFlags.Static)!
        .MakeGenericMethod(type)
        .CreateDelegate<Func<object?, object?>>();

    private static object? Untyped<T>(object? value) => Of((T)value!);

    private static T ByCodec<T>(T value)
        where T : class => value is null ? null! : MessageCodec.Decode<T>(MessageCodec.Encode(value));

    private static class ForType<T>
    {
        public static readonly Func<T, T> Instance = Make();

        private static Func<T, T> Make()
        {
            var type = Nullable.GetUnderlyingType(typeof(T)) ?? typeof(T);
            if (type.IsPrimitive || type.IsEnum || type == typeof(string) || type == typeof(decimal) || type == typeof(TimeSpan))
                return static value => value;
            if (typeof(T) == typeof(byte[]))
                return static value => value is null ? value! : (T)((byte[])(object)value).Clone();
            if (typeof(T) == typeof(ReadOnlyMemory<byte>))
                return static value => (T)(object)new ReadOnlyMemory<byte>(((ReadOnlyMemory<byte>)(object)value!).ToArray());
            // The copy throws this exception, because the runtime would wrap one that this initializer throws.
            if (type.IsValueType)
                return _ => throw new SetupException($"{type.Name} is a struct, so a node can't pass it to the tester; use a sealed record.");
            return typeof(Copy).GetMethod(nameof(ByCodec), BindingFlags.NonPublic | BindingFlags.Static)!
                .MakeGenericMethod(type).CreateDelegate<Func<T, T>>();
        }
    }
}
