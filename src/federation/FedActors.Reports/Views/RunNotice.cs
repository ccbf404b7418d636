namespace FedActors.Reports.Views;

/// <summary>
/// Why a run is not progressing, or how it ended. Every kind of notice also states what operators can do. Each
/// <c>RunNotice.*.cs</c> file holds the kinds of one stage.
/// </summary>
internal abstract partial record RunNotice
{
    private RunNotice()
    {
    }

    /// <summary>A clause that describes the cause and the sites concerned.</summary>
    public abstract string Cause { get; }

    /// <summary>What the operator can do.</summary>
    public abstract Advice Next { get; }

    /// <summary>The cause without other sites' names, counts or messages; null if sites are told nothing.</summary>
    public virtual string? CauseForSites => null;

    /// <summary>Whether a round or the run has failed.</summary>
    public virtual bool IsFailure => false;

    private static Advice ShowWhoIsAway => $"{new NextStep.ListMembers()} shows which sites are disconnected, and why";

    private static Advice StopTheRun => $"{new NextStep.Stop()} ends the run";
}
