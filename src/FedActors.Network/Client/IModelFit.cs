namespace FedActors.Network.Client;

/// <summary>
/// Compares a run's model with a node's model whose trainer has extra information: tensor roles, alternative names or a frozen
/// base.
/// </summary>
internal interface IModelFit
{
    /// <summary>
    /// Called if the run's model shape differs from the node's. Returns true if the node will prepare again for that shape.
    /// </summary>
    bool Follows(ModelShape run);

    /// <summary>
    /// Returns the reason and the fix if the node would train a different model despite equal shapes; otherwise null.
    /// </summary>
    string? Validate(WelcomeTerms terms, ModelShape run);

    /// <summary>Returns advice for a shape mismatch, or null to use the default advice.</summary>
    string? Advice(ModelShape run);
}
