using System.Text;

namespace Labs.Wire.Tests;

/// <summary>The content hash, size and description of a value.</summary>
internal static class Content
{
    public static long SizeOf<T>(T value)
        where T : class
    {
        MessageCodec.Encode(value, out long size);
        return size;
    }

    public static string Describe<T>(T value)
    {
        var text = new StringBuilder();
        Shape.Of<T>().Describe(value, text);
        return text.ToString();
    }
}
