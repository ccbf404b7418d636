namespace FedActors.Simulation.Network;

/// <summary>
/// Tracks the compressed difference between the two latest models, and which model each site has. A site that has the previous
/// model can download the difference instead of the whole latest model.
/// </summary>
internal sealed class ModelSteps
{
    private readonly Dictionary<(ClientId, Incarnation), Sha256Digest> _held = [];
    private (Sha256Digest Before, Sha256Digest Next, long Bytes)? _last;

    /// <summary>Publishes the model difference of a round that has closed, replacing the previous difference.</summary>
    public void Offer(Sha256Digest before, Sha256Digest next, long bytes) => _last = (before, next, bytes);

    /// <summary>
    /// Returns the number of bytes that a site's process must download to obtain a model, and records that the process now has
    /// that model.
    /// </summary>
    /// <param name="incarnation">The site's incarnation. A new incarnation has no cached model.</param>
    public long BytesOf(ClientId client, Incarnation incarnation, Sha256Digest model, long whole)
    {
        if (_last is not { } step)
        {
            // No model difference has been published, so downloads are not tracked. This saves memory in simulations with a
            // million sites.
            return whole;
        }

        bool isStep = step.Next == model && _held.GetValueOrDefault((client, incarnation)) == step.Before;
        _held[(client, incarnation)] = model;
        return isStep ? step.Bytes : whole;
    }
}
