using System.Reflection;
using Labs.Framework;

namespace Labs.Wire;

/// <summary>The encoded form of the state that a node saves through <see cref="IPersister"/>, in the simulator and on a real
/// disk.</summary>
/// <remarks>The bytes don't say which record they hold. So the type's name is kept beside them, and loading them as an unrelated type fails
/// with a clear message instead of misreading them.</remarks>
/// <param name="Bytes">The encoded state.</param>
/// <param name="Type">The full name of the type as which the state was saved.</param>
/// <param name="Size">The nominal size that the labs limit (<see cref="IPersister.Size"/>), which is not the length of the bytes.</param>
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
        // Getting the type's serializer also checks the type. Do it first, so that a type that can't be saved is reported at the node's
        // first start, even though there is nothing to load yet.
        var shape = Shape.Of<T>();
        if (saved is null)
            return null;
        if (string.Equals(saved.Type, typeof(T).FullName, StringComparison.Ordinal))
            return MessageCodec.Decode<T>(saved.Bytes);

        // The state may have been saved as a record that derives from T. For example, Save(new Leader()) saves a Leader, but a restarted
        // server can only ask for the abstract base record. The bytes must be decoded as exactly the saved type, so find that type, and
        // call Load again with it. Kinds lists the concrete records that derive from an abstract T. Hierarchy adds their base types,
        // because the state may also have been saved as an abstract record in between.
        var kinds = (shape as AbstractShape<T>)?.Kinds ?? [];
        var savedType = kinds.SelectMany(kind => ReflectedType.Of(kind).Hierarchy).Select(view => (Type)view.Source)
            .FirstOrDefault(type => type.FullName == saved.Type && type.IsSubclassOf(typeof(T)))
            ?? throw new MessageException($"The saved state is a {saved.Type}, not a {typeof(T).FullName}; load the same type that you saved.");
        var load = typeof(SavedState).GetMethod(nameof(Load))!.MakeGenericMethod(savedType);
        return (T?)load.Invoke(obj: null, BindingFlags.DoNotWrapExceptions, binder: null, [saved], culture: null);
    }
}
