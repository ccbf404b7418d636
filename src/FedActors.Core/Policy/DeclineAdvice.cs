namespace FedActors.Core.Policy;

/// <summary>What an operator of a seed can do about nodes that decline. A node sends only the rule's name, because the rest is its site's matter.</summary>
internal static class DeclineAdvice
{
    private const string Chain = "The nodes remember rounds of this run that this store does not have. "
        + "If the run was begun anew on purpose, give it another name, or delete the file memory.json in each node's state";

    /// <summary>Why a round failed, and what helps where a rule of the nodes is the cause that a seed can explain.</summary>
    /// <param name="reason">The reason with the words of a node in it.</param>
    public static string Explain(string reason) =>
        reason.Contains("policy: chain", StringComparison.Ordinal) ? $"{reason.TrimEnd('.')}. {Chain}" : reason;
}
