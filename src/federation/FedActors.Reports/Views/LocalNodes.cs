namespace FedActors.Reports.Views;

/// <summary>The nodes of a federation that <c>up</c> runs. They have no machine or network of their own to check.</summary>
/// <param name="Folder">The full path of the federation's folder, because the advice can be read in any directory.</param>
internal sealed record LocalNodes(string Folder)
{
    /// <summary>The environment variable in which <c>up</c> gives its seed node the folder.</summary>
    public const string Variable = "FEDACTORS_UP_FOLDER";

    /// <summary>Returns null unless <c>up</c> has started this process.</summary>
    public static LocalNodes? Find() =>
        Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } folder ? new LocalNodes(folder) : null;

    /// <param name="sites">At least one site.</param>
    public Advice AdviseRestore(IReadOnlyList<string> sites)
    {
        Advice first = $"restore {sites[0]} with {new NextStep.RestoreNode(Folder, sites[0])}";
        if (sites.Count == 1)
        {
            return first;
        }

        return $"{first}, and the other missing nodes likewise";
    }
}
