namespace FedActors.Network.Client;

/// <summary>
/// Compares a run's model with one whose trainer knows more than its vector: roles, other names, a frozen base.
/// </summary>
internal interface IModelFit
{
    /// <summary>Called if the run's vector is not the node's. True if the node now prepares again, for that vector.</summary>
    bool Follows(ModelShape run);

    /// <summary>Why the node would train another model although the vectors agree, with the fix; null if it would not.</summary>
    string? Validate(WelcomeTerms terms, ModelShape run);

    /// <summary>What to change if the vectors differ; null if the usual advice holds.</summary>
    string? Advice(ModelShape run);
}
