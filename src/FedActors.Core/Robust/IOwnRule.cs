namespace FedActors.Core.Robust;

/// <summary>A user's rule, which also sees the site that each update came from.</summary>
internal interface IOwnRule : IRobustRule
{
    /// <summary>Returns the rule with the names that a seed node has for its members.</summary>
    IOwnRule WithNames(Func<ClientId, string> nameOf);
}
