namespace FedActors.Core.Compression;

/// <summary>The latest changes of a run's model, as many as are together smaller than the model. Immutable.</summary>
internal sealed class StepChain
{
    private readonly (Sha256Digest Before, Sha256Digest Next, CodedUpdate Step)[] _links;

    /// <param name="earlier">The chain so far. Steps that do not lead to <paramref name="before"/> are dropped.</param>
    public StepChain(Sha256Digest before, Sha256Digest next, CodedUpdate step, StepChain? earlier = null)
    {
        var links = earlier?._links ?? [];
        _links = [.. links[..(Array.FindLastIndex(links, link => link.Next == before) + 1)], (before, next, step)];
        while (_links.Length > 1 && _links.Sum(link => link.Step.Length) >= (long)sizeof(float) * step.Plan.Parts.Length)
        {
            _links = _links[1..];
        }
    }

    /// <summary>Returns the steps from one model to another, or none if the whole model must be sent.</summary>
    public CodedUpdate[] Between(Func<Sha256Digest, bool> isHeld, Sha256Digest wanted)
    {
        var links = _links[..(Array.FindLastIndex(_links, link => link.Next == wanted) + 1)];
        int first = Array.FindLastIndex(links, link => isHeld(link.Before));
        return first < 0 ? [] : [.. links[first..].Select(link => link.Step)];
    }
}
