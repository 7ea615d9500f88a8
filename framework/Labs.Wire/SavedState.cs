using System.Reflection;
using Labs.Framework;

namespace Labs.Wire;

/// <summary>A saved state as bytes, with the type that it must be loaded as.</summary>
/// <param name="Bytes">The encoded state.</param>
/// <param name="Type">The full name of the state's type.</param>
/// <param name="Size">The state's size by content (<see cref="IPersister.Size"/>).</param>
public sealed record SavedState(byte[] Bytes, string Type, long Size)
{
    /// <summary>Encodes a state.</summary>
    /// <exception cref="MessageException">The state's type has a member that can't be saved.</exception>
    public static SavedState Of<T>(T state)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(state);
        return new SavedState(MessageCodec.Encode(state, out long size), typeof(T).FullName!, size);
    }

    /// <summary>Decodes a state; <see langword="null"/> if nothing was saved.</summary>
    /// <exception cref="MessageException">The saved state is not a <typeparamref name="T"/>, or its type can't be saved.</exception>
    public static T? Load<T>(SavedState? saved)
        where T : class
    {
        // Reports a type that can't be saved at the first start, before anything was saved.
        var shape = Shape.Of<T>();
        if (saved is null)
            return null;
        if (string.Equals(saved.Type, typeof(T).FullName, StringComparison.Ordinal))
            return MessageCodec.Decode<T>(saved.Bytes);

        // Save(new Leader()) saves a Leader, but after a restart the server can only ask for the abstract record.
        var kinds = (shape as AbstractShape<T>)?.Kinds ?? [];
        var derived = kinds.SelectMany(kind => ReflectedType.Of(kind).Hierarchy).Select(view => (Type)view.Source)
            .FirstOrDefault(type => type.FullName == saved.Type && type.IsSubclassOf(typeof(T)))
            ?? throw new MessageException($"The saved state is a {saved.Type}, not a {typeof(T).FullName}; load the same type that you saved.");
        var load = typeof(SavedState).GetMethod(nameof(Load))!.MakeGenericMethod(derived);
        return (T?)load.Invoke(null, BindingFlags.DoNotWrapExceptions, null, [saved], null);
    }
}
