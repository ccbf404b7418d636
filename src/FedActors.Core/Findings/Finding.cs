namespace FedActors.Core.Findings;

/// <summary>
/// A warning about a run, with its facts. One rule raises each kind and one sentence renders it, for <c>run</c>,
/// <c>simulate</c> and clusters alike. Each file of this folder declares the kinds of one subject, with their names in JSON.
/// </summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "is")]
internal abstract partial record Finding
{
    private Finding()
    {
    }

    /// <summary>Returns the warning, which starts in lower case and ends with a full stop.</summary>
    public abstract string Describe();
}
