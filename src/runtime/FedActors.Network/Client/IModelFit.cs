namespace FedActors.Network.Client;

/// <summary>
/// Checks a run's model against a node's model, using extra information from the node's trainer: tensor roles, alternative
/// tensor names or a frozen base model.
/// </summary>
internal interface IModelFit
{
    /// <summary>
    /// Called if the run's model shape differs from the node's. Returns true if the node will reinitialise its trainer with the
    /// run's shape.
    /// </summary>
    bool Follows(ModelShape run);

    /// <summary>
    /// Called if the shapes match. Returns true if the node will fetch the run's initial model and reinitialise its trainer,
    /// because the tensors that no round sends differ.
    /// </summary>
    bool Fetches(WelcomeTerms terms, ModelShape run) => false;

    /// <summary>
    /// Returns an explanation and a fix if the node would train a different model than the run even though the shapes match;
    /// otherwise null.
    /// </summary>
    string? Validate(WelcomeTerms terms, ModelShape run);

    /// <summary>Returns advice for a shape mismatch, or null to use the default advice.</summary>
    string? Advice(ModelShape run);
}
