namespace Labs.Testing;

/// <summary>A step: its kind and its values.</summary>
internal readonly record struct StepCall(StepForm Form, object?[] Values)
{
    public void Perform() => Form.Perform(Values);

    public override string ToString() => Form.Write(Values);
}
