namespace FedActors.Core.Policy;

/// <summary>
/// Provides advice to a seed node's operator when nodes decline tasks. A node sends only the name of the violated policy rule,
/// because the details are private to its site.
/// </summary>
internal static class DeclineAdvice
{
    private const string Chain = "The nodes have records of rounds of this run that are missing from this store. If the run "
        + "was restarted on purpose, give it another name, or delete the file memory.json in each node's state directory "
        + "(node.state)";

    /// <summary>
    /// Appends advice to the reason for a failed round, if the cause is a site's rule that has a known fix.
    /// </summary>
    public static string Explain(RunEvent.RoundFailed failed) =>
        failed.Refusal == TaskRefusal.Chain ? $"{failed.Reason.TrimEnd('.')}. {Chain}" : failed.Reason;
}
