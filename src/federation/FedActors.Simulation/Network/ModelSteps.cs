namespace FedActors.Simulation.Network;

/// <summary>Tracks the latest changes of a run's model and which model each site has, and so what a download costs.</summary>
internal sealed class ModelSteps
{
    private readonly Dictionary<(ClientId, Incarnation), Sha256Digest> _held = [];
    private StepChain? _chain;

    public void Offer(Sha256Digest before, Sha256Digest next, CodedUpdate step) => _chain = new(before, next, step, _chain);

    /// <summary>Returns the bytes that a site's process must download for a model, and records that it has that model.</summary>
    /// <param name="incarnation">The site's incarnation. A new incarnation has no cached model.</param>
    public long BytesOf(ClientId client, Incarnation incarnation, Sha256Digest model, long whole)
    {
        Sha256Digest held = _held.GetValueOrDefault((client, incarnation));
        _held[(client, incarnation)] = model;
        return _chain?.Between(held.Equals, model) is [_, ..] steps ? steps.Sum(step => step.BodyBytes) : whole;
    }
}
